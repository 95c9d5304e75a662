import { lookup } from 'node:dns/promises'
import { BlockList, isIP } from 'node:net'
import type { NodeRecord } from '../../core/model/node.ts'
import { hostOf } from '../../http/proxy-variables.ts'

const PRIVATE = new BlockList()
PRIVATE.addSubnet('10.0.0.0', 8)
PRIVATE.addSubnet('100.64.0.0', 10)
PRIVATE.addSubnet('127.0.0.0', 8)
PRIVATE.addSubnet('172.16.0.0', 12)
PRIVATE.addSubnet('192.168.0.0', 16)
PRIVATE.addSubnet('fc00::', 7, 'ipv6')
PRIVATE.addAddress('::1', 'ipv6')

/**
 * Puts the kind of address first through which the kubeconfig reaches the cluster: internal or external, IPv4 or IPv6.
 * For a load balancer, a public address counts as external.
 */
export async function withReachableAddresses(
  nodes: readonly NodeRecord[],
  server: string,
  resolve: (host: string) => Promise<{ readonly address: string }> = lookup,
): Promise<readonly NodeRecord[]> {
  // Behind a proxy, this computer may not know the name.
  const found = await resolve(hostOf(new URL(server))).catch(() => null)
  if (found === null) return nodes
  const used = found.address
  const owner = nodes.find(({ addresses }) => addresses?.includes(used))
  const isOutside = owner ? isExternal(used, owner) : !PRIVATE.check(used, isIP(used) === 6 ? 'ipv6' : 'ipv4')
  // A tunnel or a private load balancer shows nothing about the other addresses.
  if (owner === undefined && !isOutside) return nodes
  return nodes.map((node) => {
    const likeness = (address: string): number =>
      2 * Number(isExternal(address, node) === isOutside) + Number(isIP(address) === isIP(used))
    return { ...node, addresses: [...(node.addresses ?? [])].sort((a, b) => likeness(b) - likeness(a)) }
  })
}

function isExternal(address: string, { externalAddresses = [] }: NodeRecord): boolean {
  return externalAddresses.includes(address)
}
