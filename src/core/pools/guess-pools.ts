import { matchMachines, type PoolSelection } from '../cluster/membership.js'
import type { Machine } from '../model/machine.js'
import type { NodeRecord } from '../model/node.js'

/** Examples: `agentpool`, `example.com/node-pool`, `kops.k8s.io/instancegroup`. */
const POOL_LABEL = /(pool|(node|instance)-?group)(-?name)?$/i
/** Kubernetes sets these labels from the machine. A node would leave its pool when its machine changes. */
const MACHINE_LABEL = /^((beta|node|topology|failure-domain\.beta)\.)?kubernetes\.io\/|^topology\./

export function isWorkerNode({ controlPlane, etcdRole }: NodeRecord): boolean {
  return !controlPlane && !etcdRole
}

/** Divides workers into pools by a label that names pools, or that separates the kinds of machines exactly. */
export function guessWorkerPools(workers: readonly NodeRecord[], machines: readonly Machine[]): PoolSelection[] {
  const matches = matchMachines(workers, machines)
  const kindOf = ({ name }: NodeRecord): string => {
    const [machine] = matches.get(name) ?? []
    return machine?.group?.id ?? machine?.offering ?? ''
  }
  const distinct = (read: (node: NodeRecord) => string): string[] => [...new Set(workers.map(read))].sort()
  const valuesOf = (key: string): string[] => distinct(({ labels }) => labels[key] ?? '')
  const separatesKinds = (key: string): boolean => {
    const pairs = distinct((node) => `${node.labels[key]} ${kindOf(node)}`).length
    return pairs === valuesOf(key).length && pairs === distinct(kindOf).length
  }
  const keys = Object.keys(workers[0]?.labels ?? {})
    .filter((one) => valuesOf(one).length > 1 && !valuesOf(one).includes(''))
    .sort()
  const key =
    keys.find((one) => POOL_LABEL.test(one)) ?? keys.find((one) => !MACHINE_LABEL.test(one) && separatesKinds(one))
  if (key === undefined) return [{ name: 'worker', type: 'worker', select: { kind: 'rest' } }]
  return valuesOf(key).map((value) => ({
    name: poolName(value),
    type: 'worker',
    select: { kind: 'labels', labels: { [key]: value } },
  }))
}

/** Avoids the names that have a meaning in a spec, and numbers, which would change the order of the pools. */
function poolName(value: string): string {
  return /^(control|etcd|\d+)$/.test(value) || value in Object.prototype ? `worker-${value}` : value
}
