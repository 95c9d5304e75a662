import { matchMachines, type PoolSelection } from '../cluster/membership.ts'
import { compareNames } from '../cluster/order.ts'
import { groupPairs } from '../model/group-by.ts'
import { hasOffering, type Machine, type MachineType } from '../model/machine.ts'
import type { PooledMachine } from '../model/member.ts'
import type { NodeRecord } from '../model/node.ts'
import type { Selector } from '../model/pool.ts'

/** Examples: `agentpool`, `example.com/node-pool`, `kops.k8s.io/instancegroup`. */
const POOL_LABEL = /(pool|(node|instance)-?group)(-?name)?$/i
/** Kubernetes sets these labels from the machine. A node would leave its pool when its machine changes. */
const MACHINE_LABEL = /^((beta|node|topology|failure-domain\.beta)\.)?kubernetes\.io\/|^topology\.|^csi\./
/** Such a value stands for one machine, as in KubeOne's `machine-controller/owned-by`. */
const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i
const ARCHITECTURE = 'kubernetes.io/arch'

export function isWorkerNode({ controlPlane, etcdRole }: NodeRecord): boolean {
  return !controlPlane && !etcdRole
}

/** A node with its machine. The machine is missing if the provider has listed none at all. */
interface Placed {
  readonly node: NodeRecord
  readonly machine: Machine | undefined
  /** The nodes of one kind can share a size. */
  readonly kind: string
}

/** Returns the nodes that the provider does not know, if it knows others. */
export function nodesElsewhere(nodes: readonly NodeRecord[], machines: readonly Machine[]): NodeRecord[] {
  const matches = matchMachines(nodes, machines)
  const unknown = nodes.filter(({ name }) => matches.get(name)?.length === 0)
  return unknown.length === nodes.length ? [] : unknown
}

/** The largest of several sizes needs no list. It then also gets the nodes that join later. */
export function guessWorkerPools(nodes: readonly NodeRecord[], machines: readonly Machine[]): PoolSelection[] {
  const pools = guessPools('worker', nodes, machines)
  const sizes = pools.map(({ select }) => (select.kind === 'machines' ? select.names.length : 0))
  const isOnlyBySize = pools.every(({ name, select }) => select.kind === 'machines' && name.startsWith('worker-pool-'))
  // Without a selector, a pool would also take the nodes of another platform, or a new scale set.
  const hasOthers = nodesElsewhere(nodes, machines).some(isWorkerNode) || machines.some(({ group }) => group)
  const largest = isOnlyBySize && !hasOthers ? pools[sizes.indexOf(Math.max(...sizes))] : undefined
  return pools.map((pool) => (pool === largest ? { name: 'worker', type: 'worker', select: { kind: 'rest' } } : pool))
}

/**
 * Keeps a stored pool as it is, unless its machines have come to differ, or its list names machines that have left.
 * The machines of each further kind then get a new pool.
 */
export function refittedPools(
  pool: PoolSelection,
  members: readonly PooledMachine[],
  sizes: readonly string[],
  freeName: () => string,
): PoolSelection[] {
  const { type, select } = pool
  const hasGroup = members.some(({ machine }) => machine.group !== undefined)
  if (select.kind === 'labels' || type === 'etcd' || hasGroup || members.length === 0) return [pool]
  const byKind = groupPairs(
    members.map(({ node, machine }) => [
      sizes.some((size) => hasOffering(machine, size)) ? '' : kindOf(node, machine),
      machine.name,
    ]),
  )
  const [own = [], ...others] = [...byKind]
    .sort(([a, first], [b, second]) => Number(b === '') - Number(a === '') || second.length - first.length)
    .map(([, names]) => names.sort(compareNames))
  const needsList = select.kind === 'machines' || (select.kind === 'controlPlaneRole' && others.length > 0)
  return [
    needsList ? { ...pool, select: { kind: 'machines', names: own } } : pool,
    ...others.map((names): PoolSelection => ({ name: freeName(), type, select: { kind: 'machines', names } })),
  ]
}

function kindOf(node: NodeRecord | null, { offering }: Machine): string {
  return `${node?.labels[ARCHITECTURE] ?? 'amd64'} ${offering}`
}

/**
 * Gives each size and architecture its own pool, so that an edit of one size changes no other. A pool lists its
 * machines only if no role or label selects exactly its nodes, because such a list misses later nodes.
 */
export function guessPools(
  type: MachineType,
  nodes: readonly NodeRecord[],
  machines: readonly Machine[],
): PoolSelection[] {
  const ofType = nodes.filter((node) => typeOf(node) === type)
  const elsewhere = new Set(nodesElsewhere(nodes, machines))
  const placed = withMachines(
    ofType.filter((node) => !elsewhere.has(node)),
    machines,
  )
  const key = type === 'worker' ? poolLabelOf(placed) : undefined
  const valueOn = ({ labels }: NodeRecord): string => (key === undefined ? '' : (labels[key] ?? ''))
  const selectorOf = (part: readonly Placed[], value: string): Selector => {
    const isAll = part.length === ofType.length
    if (isAll && type !== 'etcd') return { kind: type === 'control' ? 'controlPlaneRole' : 'rest' }
    const names = distinct(part, ({ machine }) => machine?.group?.id ?? machine?.name ?? '')
    const isExact = nodes.filter((node) => valueOn(node) === value).length === part.length
    const isByLabel = key !== undefined && (isExact || names.includes(''))
    return isByLabel ? { kind: 'labels', labels: { [key]: value } } : { kind: 'machines', names }
  }
  return distinct(placed, ({ node }) => valueOn(node)).flatMap((value) => {
    const labelled = placed.filter(({ node }) => valueOn(node) === value)
    const kinds = distinct(labelled, ({ kind }) => kind)
    const name = key === undefined ? type : poolName(value)
    return kinds.map((kind, at) => {
      const part = labelled.filter((one) => one.kind === kind)
      return { name: kinds.length === 1 ? name : `${name}-pool-${at + 1}`, type, select: selectorOf(part, value) }
    })
  })
}

function typeOf(node: NodeRecord): MachineType {
  if (node.controlPlane) return 'control'
  return isWorkerNode(node) ? 'worker' : 'etcd'
}

function withMachines(nodes: readonly NodeRecord[], machines: readonly Machine[]): Placed[] {
  const matches = matchMachines(nodes, machines)
  // A group has one model, so it stays together even in the middle of a change.
  const ofGroups = new Map<string | undefined, string>()
  return nodes.map((node) => {
    const [machine] = matches.get(node.name) ?? []
    const own = machine ? kindOf(node, machine) : ''
    const kind = ofGroups.get(machine?.group?.id) ?? own
    if (machine?.group) ofGroups.set(machine.group.id, kind)
    return { node, machine, kind }
  })
}

/** Finds a label that names pools, or that separates the groups or kinds of machines exactly. */
function poolLabelOf(placed: readonly Placed[]): string | undefined {
  const sortOf = ({ machine, kind }: Placed): string => machine?.group?.id ?? kind
  const valuesOf = (key: string): string[] => distinct(placed, ({ node }) => node.labels[key] ?? '')
  const separatesKinds = (key: string): boolean => {
    const pairs = distinct(placed, (one) => `${one.node.labels[key]} ${sortOf(one)}`).length
    return pairs === valuesOf(key).length && pairs === distinct(placed, sortOf).length
  }
  const keys = Object.keys(placed[0]?.node.labels ?? {})
    .filter((one) => valuesOf(one).length > 1 && valuesOf(one).every((value) => value !== '' && !UUID.test(value)))
    .sort()
  return keys.find((one) => POOL_LABEL.test(one)) ?? keys.find((one) => !MACHINE_LABEL.test(one) && separatesKinds(one))
}

function distinct(placed: readonly Placed[], read: (one: Placed) => string): string[] {
  return [...new Set(placed.map(read))].sort(compareNames)
}

/** Avoids the names that have a meaning in a spec, and numbers, which would change the order of the pools. */
function poolName(value: string): string {
  return /^(control|etcd|\d+)$/.test(value) || value in Object.prototype ? `worker-${value}` : value
}
