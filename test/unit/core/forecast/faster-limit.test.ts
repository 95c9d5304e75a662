import { expect, it } from 'vitest'
import type { PoolCapacity } from '../../../../src/core/capacity/pool-capacity.ts'
import { planRollout } from '../../../../src/core/choice/plan.ts'
import { fasterLimit } from '../../../../src/core/forecast/faster-limit.ts'
import { START_POSITION } from '../../../../src/core/model/batch.ts'
import { type Member, nameOf } from '../../../../src/core/model/member.ts'
import type { BudgetRecord } from '../../../../src/core/model/pods.ts'
import { sayLimit } from '../../../../src/core/pools/budget.ts'
import type { EffectivePool } from '../../../../src/core/pools/settings.ts'
import { ListedPods } from '../../../../src/core/workloads/pod-lookup.ts'
import { DEFAULT_POLICY } from '../../../../src/core/workloads/workload.ts'
import {
  aControl,
  aPod,
  aPool,
  aWorker,
  DRAIN_POLICY,
  inGroup,
  LARGE,
  OLD_KUBELET,
  onHost,
  several,
  someFacts,
} from '../../../support/builders.ts'
import { withoutPauses } from '../../../support/without-pauses.ts'
import { budgetOf } from '../drain/full-nodes.ts'

interface Cluster {
  readonly members: readonly Member[]
  readonly pool?: Partial<EffectivePool>
  /** Each pod needs a twentieth of a node. Default: 2. */
  readonly podsPerNode?: number
  readonly capacity?: readonly PoolCapacity[]
  readonly budgets?: readonly BudgetRecord[]
}

const workers = (count: number, pool = 'worker'): Member[] => several(count, aWorker, pool, { pool })
const hosts = (...serial: string[]): Member[] =>
  several(18, aWorker, 'w', { machine: { offering: 'large', host: onHost({ serial, behind: [OLD_KUBELET] }) } })
const instances = (updatesBy: 'replace' | 'restart'): Member[] =>
  several(18, aWorker, 'w', { machine: { group: inGroup({ updatesBy }) } })
const cpus = (cpu: number) => ({ cpu, memoryMiB: 0 })
const SHRINKS: PoolCapacity = { pool: 'worker', before: cpus(36), after: cpus(18), requested: cpus(4) }
const atOnce = (count: number): Partial<EffectivePool> => ({ maxUnavailable: { count } })

/** Returns the value of the flag, and the minutes with it. A node takes five. */
function adviceFor({ members, pool, podsPerNode = 2, budgets = [], capacity = [] }: Cluster): [string, number] | null {
  const pools = [...new Set(members.map((one) => one.pool))].map((name) => aPool(name, { settings: LARGE, ...pool }))
  const rollout = someFacts(members, { pools })
  const pods = members.map(nameOf).flatMap((nodeName) =>
    Array.from({ length: podsPerNode }, (_, at) => {
      const name = `${nodeName}-${at}`
      const times = { ageSeconds: 3_600, readySeconds: 3_480 }
      return aPod({ name, uid: name, nodeName, labels: { app: 'web' }, requests: { cpu: 0.1, memoryMiB: 0 }, ...times })
    }),
  )
  const found = withoutPauses(
    fasterLimit({
      ...{ rollout, groups: planRollout(rollout, START_POSITION).groups, nodeSeconds: {} },
      ...{ nodes: members.flatMap(({ node }) => node ?? []), pods: new ListedPods(pods) },
      ...{ policy: DRAIN_POLICY, workloads: DEFAULT_POLICY, budgets, capacity },
    }),
  )
  return found && [sayLimit(found.limit), found.seconds / 60]
}

it.each<[string, Cluster, [string, number]]>([
  ['twice as many nodes', { members: workers(20), pool: atOnce(2) }, ['4', 25]],
  ['a tenth of a large pool', { members: workers(100) }, ['10', 50]],
  ['a smaller step if the pods need it', { members: workers(20), pool: atOnce(2), podsPerNode: 17 }, ['3', 100 / 3]],
  ['a number for SSH hosts', { members: hosts('1') }, ['2', 45]],
  ['a number for instances that restart', { members: instances('restart') }, ['2', 45]],
  ['a number for similar pools', { members: [...workers(10), ...workers(8, 'db')] }, ['2', 45]],
  [
    'a percentage if a number would take most of a pool',
    { members: [...workers(40), ...workers(3, 'db')] },
    ['10%', 65],
  ],
  ['a time that includes the control plane', { members: [...several(3, aControl, 'c'), ...workers(10)] }, ['2', 40]],
])('the plan advises %s', (_, cluster, advice) => {
  expect(adviceFor(cluster)).toEqual(advice)
})

it.each<[string, Cluster]>([
  ['a rollout of 45 minutes', { members: workers(9) }],
  ['pods that fit with only one node away', { members: workers(10), podsPerNode: 18 }],
  ['control-plane nodes', { members: several(11, aControl, 'c') }],
  ['a small gain', { members: [...several(11, aControl, 'c'), ...workers(6)] }],
  ['the most nodes that noderoll changes at a time', { members: workers(600), pool: atOnce(50) }],
  ['instances that noderoll replaces', { members: instances('replace') }],
  ['a pool that shrinks', { members: workers(18), capacity: [SHRINKS] }],
  ['a list in serial_nodes', { members: hosts('1', '50%') }],
  ['a pool with minAvailable', { members: workers(18), pool: { limits: { minAvailable: { count: 17 } } } }],
  ['a PDB that sets the pace', { members: workers(18), budgets: [budgetOf('web', 36, 1)] }],
])('the plan advises no limit for %s', (_, cluster) => {
  expect(adviceFor(cluster)).toBeNull()
})
