import { isLoopback } from '../../core/access/address.ts'
import { hostEntryOf } from '../../core/hosts/host-entry.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import { isWorkerNode } from '../../core/pools/guess-pools.ts'
import { usualLimit } from '../../core/pools/usual-limit.ts'
import type { Recognized } from '../provider.ts'

/**
 * Lists the nodes as hosts. Connects to none of them. `etcdServers` are the URLs at which the API servers reach etcd.
 */
export function asSshHosts(nodes: readonly NodeRecord[], etcdServers: readonly string[]): Recognized {
  const lists = {
    etcd: etcdHosts(nodes, etcdServers),
    masters: nodes.filter(({ controlPlane }) => controlPlane).map(hostEntryOf),
    nodes: nodes.filter(isWorkerNode).map(hostEntryOf),
  }
  const advice = [
    'noderoll run logs in as "ssh HOST" does. To log in as another user, add "user: NAME".',
    'To install the updates of the operating system, use: noderoll run --task patch',
  ]
  const options = Object.fromEntries(Object.entries(lists).filter(([, list]) => list.length > 0))
  const limit = lists.nodes.length > 0 && { serial_nodes: usualLimit(lists.nodes.length) }
  return { provider: 'ssh', options: { ...options, ...limit }, advice }
}

/** Returns no host if etcd runs on exactly the control-plane nodes, because noderoll assumes this. */
function etcdHosts(nodes: readonly NodeRecord[], etcdServers: readonly string[]): string[] {
  // With an SQL database, RKE2 names a socket.
  const names = etcdServers
    .filter((url) => /^https?:/.test(url) && URL.canParse(url))
    .map((url) => new URL(url).hostname)
  const used = names
    .filter((name) => !isLoopback(name))
    .map((name) => {
      const address = name.replace(/^\[|\]$/g, '')
      const node = nodes.find((one) => [one.name, ...(one.addresses ?? [])].includes(address))
      if (node !== undefined) return hostEntryOf(node)
      return address === name ? name : `${address.replaceAll(':', '_')}=${name}`
    })
  const hosts = new Set([...nodes.filter(({ etcdRole }) => etcdRole).map(hostEntryOf), ...used])
  const control = nodes.filter(({ controlPlane }) => controlPlane).map(hostEntryOf)
  const isStacked = hosts.size === control.length && control.every((host) => hosts.has(host))
  return isStacked ? [] : [...hosts]
}
