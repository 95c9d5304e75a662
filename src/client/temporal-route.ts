import { request } from 'node:http'
import type { ConnectionOptions } from '@temporalio/client'
import { hostOf, portOf, proxyFromVariables } from '../http/proxy-variables.ts'
import type { ConnectionSettings } from './connection-settings.ts'
import type { Variables } from './setting.ts'

const PATIENCE_MS = 5_000
const DEFAULT_PORT = 7233

/** How client and worker reach Temporal. Its two SDKs differ: one reads only some proxy variables, the other none. */
export type Route =
  | { readonly kind: 'proxy'; readonly proxy: URL; readonly target: string }
  | { readonly kind: 'direct'; readonly whyNoProxy: string | null }

/** Connects directly if the proxy opens no connection, because many proxies allow only port 443. */
export async function routeToTemporal(address: string, env: Variables = process.env): Promise<Route> {
  const target = /:\d+$/.test(address) ? address : `${address}:${DEFAULT_PORT}`
  const proxy = proxyFor(target, env)
  if (proxy === null) return { kind: 'direct', whyNoProxy: null }
  const url = URL.canParse(proxy) ? new URL(proxy) : null
  if (url?.protocol !== 'http:') return { kind: 'direct', whyNoProxy: 'Temporal supports only an http:// proxy' }
  const why = await whyNoTunnel(url, target)
  if (why === null) return { kind: 'proxy', proxy: url, target }
  return { kind: 'direct', whyNoProxy: `the proxy ${url.host} opened no connection (${why})` }
}

/** Returns the options for `Connection`. */
export function clientOptions({ connectionOptions }: ConnectionSettings, route: Route): ConnectionOptions {
  const channelArgs = { 'grpc.enable_http_proxy': 0 }
  if (route.kind === 'direct') return { ...connectionOptions, channelArgs }
  const { proxy, target } = route
  const tunnel = {
    'grpc.http_connect_target': `dns:${target}`,
    'grpc.default_authority': target,
    ...(proxy.username && { 'grpc.http_connect_creds': loginOf(proxy) }),
  }
  return { ...connectionOptions, address: addressOf(proxy), channelArgs: { ...channelArgs, ...tunnel } }
}

/** Returns the options for `NativeConnection`. */
export function workerOptions({ connectionOptions }: ConnectionSettings, route: Route) {
  if (route.kind === 'direct') return connectionOptions
  const { username, password } = route.proxy
  const basicAuth = { username: decodeURIComponent(username), password: decodeURIComponent(password) }
  const proxy = { type: 'http-connect' as const, targetHost: addressOf(route.proxy), ...(username && { basicAuth }) }
  return { ...connectionOptions, proxy }
}

/** Also reads the variables of gRPC, which uses `http_proxy` for all connections. */
function proxyFor(target: string, env: Variables): string | null {
  if (!URL.canParse(`https://${target}`)) return null
  return proxyFromVariables(new URL(`https://${target}`), {
    HTTPS_PROXY: env.grpc_proxy || env.HTTPS_PROXY || env.https_proxy || env.http_proxy,
    NO_PROXY: env.no_grpc_proxy || [env.NO_PROXY, env.no_proxy].join(),
  })
}

function whyNoTunnel(proxy: URL, target: string): Promise<string | null> {
  const login = `Basic ${Buffer.from(loginOf(proxy)).toString('base64')}`
  const headers = { host: target, ...(proxy.username && { 'proxy-authorization': login }) }
  const server = { host: hostOf(proxy), port: portOf(proxy), agent: false, timeout: PATIENCE_MS }
  return new Promise((resolve) => {
    const sent = request({ ...server, method: 'CONNECT', path: target, headers })
    sent.on('connect', ({ statusCode }, socket) => {
      socket.destroy()
      resolve(statusCode === 200 ? null : `status ${statusCode}`)
    })
    sent.on('timeout', () => sent.destroy(new Error(`no response within ${PATIENCE_MS / 1000} s`)))
    sent.on('error', (error: NodeJS.ErrnoException) => resolve(error.code ?? error.message))
    sent.end()
  })
}

const addressOf = (proxy: URL): string => `${proxy.hostname}:${portOf(proxy)}`
const loginOf = ({ username, password }: URL): string => decodeURIComponent(`${username}:${password}`)
