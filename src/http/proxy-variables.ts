import { BlockList, isIP } from 'node:net'
import { isLoopback } from '../core/access/address.ts'

type Variables = Readonly<Record<string, string | undefined>>

/**
 * Returns the proxy for a URL, or null. Follows the rules of kubectl (Go's package httpproxy). undici's own rules lack
 * address ranges, which most clusters have in NO_PROXY.
 */
export function proxyFromVariables(url: URL, env: Variables): string | null {
  const proxy = url.protocol === 'https:' ? env.HTTPS_PROXY || env.https_proxy : env.HTTP_PROXY || env.http_proxy
  if (!proxy || isLoopback(url.hostname) || isInNoProxy(url, env)) return null
  return proxy.includes('://') ? proxy : `http://${proxy}`
}

export function isInNoProxy(url: URL, env: Variables): boolean {
  const entries = (env.NO_PROXY || env.no_proxy || '').toLowerCase().split(',')
  return entries.some((entry) => covers(entry.trim(), hostOf(url), portOf(url)))
}

/** Returns the host without the brackets of an IPv6 address. */
export function hostOf({ hostname }: Pick<URL, 'hostname'>): string {
  return hostname.replace(/^\[|\]$/g, '')
}

export function portOf({ port, protocol }: URL): number {
  return Number(port) || (protocol === 'https:' ? 443 : 80)
}

function covers(entry: string, host: string, port: number): boolean {
  if (entry === '*') return true
  const [, hostname = entry, onlyPort] = /^(\[.*\]|[^:]*):(\d+)$/.exec(entry) ?? []
  if (hostname === '' || Number(onlyPort ?? port) !== port) return false
  if (isIP(host)) return isInRange(host, hostOf({ hostname }))
  const domain = hostname.replace(/^\*\./, '.')
  return domain.startsWith('.') ? host.endsWith(domain) : `.${host}`.endsWith(`.${domain}`)
}

/** `range` is one address, or a network such as `10.0.0.0/8`. */
function isInRange(ip: string, range: string): boolean {
  const [family, mostBits] = isIP(ip) === 4 ? (['ipv4', 32] as const) : (['ipv6', 128] as const)
  const [, network = '', bits = mostBits] = /^([^/]+)(?:\/(\d+))?$/.exec(range) ?? []
  if (isIP(network) !== isIP(ip) || Number(bits) > mostBits) return false
  const addresses = new BlockList()
  addresses.addSubnet(network, Number(bits), family)
  return addresses.check(ip, family)
}
