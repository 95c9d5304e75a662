import { Dice } from '../../test/compatibility/plans/dice.ts'

export interface RandomNode {
  readonly name: string
  readonly zone: string
  readonly state: 'working' | 'cordoned' | 'tainted' | 'dead'
  /** It offers so many through a device plugin, and as many through dynamic resource allocation. */
  readonly devices: number
}

export interface RandomApp {
  readonly name: string
  readonly kind: 'Deployment' | 'StatefulSet' | 'DaemonSet' | 'Pod'
  readonly replicas: number
  readonly milliCpu: number
  readonly budgets: readonly Readonly<Record<string, number | string>>[]
  /** True if an installer owns its budgets. */
  readonly isInstalled: boolean
  readonly rule: 'none' | (typeof RULES)[number]
  /** The node that the rule names. */
  readonly home: RandomNode
  /** True if it starts while the cluster has only its first node. */
  readonly isEarly: boolean
  readonly crashes: boolean
}

export interface RandomCluster {
  readonly nodes: readonly RandomNode[]
  readonly apps: readonly RandomApp[]
}

export const NODE_MILLI_CPU = 4_000

const BUDGETS: readonly RandomApp['budgets'][] = [
  ...Array(7).fill([]),
  [{ maxUnavailable: 1 }],
  [{ maxUnavailable: 1 }],
  [{ minAvailable: 1 }],
  [{ minAvailable: 2 }],
  [{ minAvailable: '50%' }],
  [{ maxUnavailable: 0 }],
  [{}],
]
const RULES = [
  ...(['node', 'zone', 'apart', 'spread', 'hostPort', 'localVolume', 'priority'] as const),
  // What else keeps a pod on its node.
  ...(['nodeName', 'toleratesCordon', 'avoidsOther', 'twoDevices', 'deviceClaim'] as const),
  // Its data.
  ...(['hostPath', 'hostPathVolume', 'deletedClaim', 'members'] as const),
  // What keeps a pod from coming back. Only `prunedUpdate` has lost what its old version needs.
  ...(['noAccount', 'stuckUpdate', 'prunedUpdate', 'lostLabel', 'sharedDisk'] as const),
] as const

/** Two to five nodes, whose pods request a fifth to four fifths of the CPUs. */
export function randomCluster(seed: number): RandomCluster {
  const dice = new Dice(String(seed))
  const count = dice.pick([2, 3, 3, 4, 4, 5])
  const lastState = dice.pick<RandomNode['state']>([...Array(5).fill('working'), 'cordoned', 'tainted', 'dead'])
  const nodes = Array.from({ length: count }, (_, index): RandomNode => {
    const state = index === count - 1 ? lastState : 'working'
    return { name: `w-${index + 1}`, zone: `zone-${index % 2}`, state, devices: dice.pick([0, 1, 2, 4]) }
  })
  const apps = Array.from({ length: 3 + 2 * count }, (_, index): RandomApp => {
    const drawn = dice.pick<RandomApp['kind']>([
      ...Array(11).fill('Deployment'),
      ...Array(4).fill('StatefulSet'),
      'DaemonSet',
      'Pod',
    ])
    const isReplicated = drawn === 'Deployment' || drawn === 'StatefulSet'
    const rule = isReplicated && dice.below(5) < 3 ? dice.pick(RULES) : 'none'
    const budgets = isReplicated ? dice.pick(BUDGETS) : []
    const replicas = isReplicated ? dice.pick([1, 1, 1, 2, 2, 3, 4]) : 1
    return {
      // The controllers remember names from the cluster before.
      name: `seed${seed}-app${index}`,
      kind: rule === 'members' ? 'StatefulSet' : rule.endsWith('Update') ? 'Deployment' : drawn,
      replicas: rule === 'members' ? 3 : rule === 'sharedDisk' ? 2 : replicas,
      milliCpu: drawn === 'DaemonSet' ? 0 : dice.pick([1, 1, 2, 4]),
      budgets: budgets.length > 0 && dice.below(10) === 0 ? [...budgets, { maxUnavailable: 1 }] : budgets,
      isInstalled: dice.below(5) === 0,
      rule,
      // Nothing would stop a controller that binds its pods to a dead node.
      home: dice.pick(rule === 'nodeName' || rule === 'toleratesCordon' ? nodes.slice(0, -1) : nodes),
      isEarly: dice.below(5) === 0 || rule === 'sharedDisk',
      crashes: isReplicated && dice.below(16) === 0,
    }
  })
  const shares = apps.reduce((sum, { milliCpu, replicas }) => sum + milliCpu * replicas, 0)
  const perShare = (dice.pick([0.2, 0.2, 0.35, 0.5, 0.8]) * count * NODE_MILLI_CPU) / shares
  return { nodes, apps: apps.map((app) => ({ ...app, milliCpu: Math.round(app.milliCpu * perShare) })) }
}
