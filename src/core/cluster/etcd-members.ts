import type { NodeRecord } from '../model/node.ts'
import { options } from '../text/command-options.ts'

const URL_HOST = /^https?:\/\/(?:\[([^\]]+)\]|([^:/]+))/
/** A proxy for other members can listen there. */
const OWN_HOST = ['127.0.0.1', '::1', 'localhost']

/**
 * Finds the nodes on which the API servers reach etcd, or which the spec lists as members. Kubespray runs etcd as a
 * service of the host, also on worker nodes, and sets no label for it.
 */
export function withEtcdMembers(
  nodes: readonly NodeRecord[],
  staticPods: readonly { readonly command: readonly string[] }[],
  listedInSpec: readonly string[] = [],
): readonly NodeRecord[] {
  const lists = [...staticPods.map(etcdHostsOf), listedInSpec].filter(({ length }) => length > 0)
  if (lists.length === 0) return nodes
  return nodes.map((node) => {
    const sizes = lists.filter((hosts) => hosts.some((host) => isAt(host, node))).map(({ length }) => length)
    const etcdSize = Math.max(0, ...sizes)
    const mayBeProxy = etcdSize === 1 && node.controlPlane
    return etcdSize === 0 || mayBeProxy ? node : { ...node, etcdSize }
  })
}

export function hasEtcdMember({ etcdRole, etcdSize }: NodeRecord): boolean {
  return etcdRole || etcdSize !== undefined
}

function etcdHostsOf(pod: { readonly command: readonly string[] }): string[] {
  const urls = options(pod, 'etcd-servers').flatMap((list) => list.split(','))
  const hosts = urls.flatMap((url) => URL_HOST.exec(url.trim().toLowerCase())?.slice(1).find(Boolean) ?? [])
  return [...new Set(hosts)].filter((host) => !OWN_HOST.includes(host))
}

function isAt(host: string, { name, addresses = [] }: NodeRecord): boolean {
  return `${host}.`.startsWith(`${name}.`) || addresses.includes(host)
}
