import type { HostFacts } from '../model/machine.ts'
import type { NodeRecord } from '../model/node.ts'

/** Whether a host is the Node that its name or address suggests. */
export type Identity =
  | { readonly kind: 'same' }
  /** `is` names the Node that the host really is. Null if it is no Node of this cluster. */
  | { readonly kind: 'other'; readonly is: string | null }
  /** The Node is Ready with another boot id, and no other id helps. This also holds for a moment after a reboot. */
  | { readonly kind: 'unproven' }

const IDS = ['bootId', 'systemUuid', 'osId'] as const
type Id = (typeof IDS)[number]

/**
 * Returns a function that compares a host with its Node, or with no Node. An equal boot id is proof. But a Node keeps
 * its old boot id until its kubelet reports, so the lasting ids count too, unless cloned machines share them.
 */
export function identityAmong(nodes: readonly NodeRecord[]): (host: HostFacts, node: NodeRecord | null) => Identity {
  const owners = new Map<string, string | null>()
  for (const node of nodes)
    for (const key of IDS.flatMap((id) => keyOf(id, node) ?? [])) owners.set(key, owners.has(key) ? null : node.name)
  return (host, node) => {
    const ownerOf = (id: Id): string | null => owners.get(keyOf(id, host) ?? '') ?? null
    const booted = ownerOf('bootId')
    if (node !== null && node.bootId === host.bootId) return { kind: 'same' }
    // A host without a Node can be a clone of one Node, so only the boot id counts for it.
    if (node === null) return booted === null ? { kind: 'same' } : { kind: 'other', is: booted }
    const is = booted ?? ownerOf('systemUuid') ?? ownerOf('osId')
    if (is !== null && is !== node.name) return { kind: 'other', is }
    const differs = (id: Id): boolean => Boolean(host[id] && node[id]) && keyOf(id, host) !== keyOf(id, node)
    if (is !== null && !differs('systemUuid')) return { kind: 'same' }
    const isForeign = is === null && (differs('systemUuid') || differs('osId'))
    if (node.ready === 'ready') return isForeign ? { kind: 'other', is: null } : { kind: 'unproven' }
    // The kubelet is silent, and this rollout may be its repair. Only the address is left.
    if (node.addresses?.includes(host.address)) return { kind: 'same' }
    const atAddress = nodes.find(({ addresses }) => addresses?.includes(host.address))?.name ?? null
    return isForeign || atAddress !== null ? { kind: 'other', is: atAddress } : { kind: 'same' }
  }
}

function keyOf(id: Id, from: HostFacts | NodeRecord): string | null {
  const value = from[id]
  return value ? `${id} ${value.toLowerCase()}` : null
}

/** Says what is wrong with a host that is not proven to be `node`, as the words after its name, and what to do. */
export function sayIdentity(
  identity: Exclude<Identity, { kind: 'same' }>,
  { address }: HostFacts,
  node: NodeRecord | null,
): { readonly what: string; readonly fix: string } {
  const at = `at ${address}`
  const check = 'check the address of the host, and that kubernetes.context names the cluster of these hosts'
  if (identity.kind === 'unproven')
    return {
      what: `${at} has another boot id than the Node ${node?.name}`,
      fix: `if it has just rebooted, wait until its kubelet reports. Otherwise, ${check}`,
    }
  if (identity.is === null)
    return { what: `${at} is not the Node ${node?.name}, nor any other Node of this cluster`, fix: check }
  return node === null
    ? {
        what: `${at} is the Node ${identity.is}`,
        fix: 'correct the address of the host, or give it the name of its Node',
      }
    : { what: `${at} is the Node ${identity.is}, not ${node.name}`, fix: 'correct the address of the host' }
}
