import { expect, it } from 'vitest'
import { listsOf } from '../../../../src/core/findings/lists.ts'
import { blockingBudgets, type PodsToDrain } from '../../../../src/core/forecast/blocking-budgets.ts'
import type { BudgetRecord, PodRecord } from '../../../../src/core/model/pods.ts'
import type { DrainPolicy } from '../../../../src/core/model/spec.ts'
import { ListedPods } from '../../../../src/core/workloads/pod-lookup.ts'
import { aPod, DRAIN_POLICY } from '../../../support/builders.ts'
import { warningsOf } from '../../../support/plan-sentences.ts'

const WEB = { namespace: 'shop', matchLabels: { app: 'web' }, matchExpressions: [] }
const POD = aPod({ labels: { app: 'web' } })
const COUNTS = { expectedPods: 2, currentHealthy: 2, desiredHealthy: 1, disruptionsAllowed: 1 }
const FINE: BudgetRecord = { namespace: 'shop', name: 'web', selector: WEB, ...COUNTS }
const HOPELESS = { ...FINE, desiredHealthy: 2, disruptionsAllowed: 0 }
const SHORT = { ...FINE, currentHealthy: 1, disruptionsAllowed: 0 }
const DEAD = { ...SHORT, currentHealthy: 0 }
const TWIN = { ...POD, name: 'web-2', uid: 'twin' }
const SICK = { ...TWIN, ready: false }
const CRASHING = { ...SICK, ageSeconds: 60, whyNotReady: 'CrashLoopBackOff' }
const tied = new Set([POD.uid, TWIN.uid])
const on = (...pods: PodRecord[]) => ({ pods: [{ node: 'w-1', pods }] })
const COUNTS_ALL = { ...SHORT, minAvailable: 1 }
const beside = (other: PodRecord) => ({ all: new ListedPods([POD, other]) })
const OTHER = { apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'canary' }
const OPERATOR = { apiVersion: 'postgresql.cnpg.io/v1', kind: 'Cluster', name: 'pg' }
const OWNED = { ...HOPELESS, owner: OPERATOR }
const NO_LIMIT = { ...FINE, expectedPods: 0, desiredHealthy: 0, disruptionsAllowed: 0, hasNoLimit: true } as const
const MANAGED = on({ ...POD, controller: OPERATOR })
const FAILED = { ...FINE, disruptionsAllowed: 0, syncFailure: 'jobs.batch does not implement the scale subresource' }
const NOT_COMPUTED = expect.stringMatching(
  /cannot drain w-1: .*jobs\.batch does not.*Narrow the selector.*minAvailable/,
)
const NEVER = expect.stringMatching(/cannot drain w-1: .*shop\/web never allows an eviction/)

it.each<[string, BudgetRecord[], Partial<DrainPolicy & PodsToDrain>, number, unknown[]]>([
  ['allows an eviction', [FINE], {}, 0, []],
  ['waits for a pod that is starting', [{ ...FINE, currentHealthy: 1, disruptionsAllowed: 0 }], {}, 0, []],
  [
    'waits for a pod that keeps crashing',
    [SHORT],
    { unready: [CRASHING] },
    1,
    [expect.stringContaining('(shop/web-2)')],
  ],
  ['waits for a pod that has just been created', [SHORT], { unready: [{ ...SICK, ageSeconds: 5 }] }, 0, []],
  ['counts a replaced pod on a dead node', [COUNTS_ALL], beside({ ...SICK, terminating: true }), 1, [NEVER]],
  ['counts a pod that has failed', [COUNTS_ALL], beside({ ...SICK, phase: 'Failed' }), 1, [NEVER]],
  ['counts a pod that is starting', [COUNTS_ALL], beside(SICK), 0, []],
  ['counts a starting pod of another workload', [COUNTS_ALL], beside({ ...SICK, controller: OTHER }), 0, []],
  ['can lose only its crashing pod', [SHORT], { ...on(CRASHING), unready: [CRASHING] }, 0, []],
  ['has no Ready pod', [DEAD], on(SICK), 1, [expect.stringContaining('AlwaysAllow')]],
  ['has no Ready pod, and allows their evictions', [{ ...DEAD, allowsUnhealthy: true }], on(SICK), 0, []],
  ['has only a pod that is starting', [DEAD], on({ ...SICK, ageSeconds: 5 }), 1, []],
  ['Kubernetes cannot compute', [FAILED], {}, 1, [NOT_COMPUTED]],
  ['Kubernetes has never computed', [{ ...FAILED, expectedPods: 0 }], {}, 1, [NOT_COMPUTED]],
  ['Kubernetes cannot compute, although a successor starts first', [FAILED], { moved: tied }, 1, [NOT_COMPUTED]],
  ['Kubernetes cannot compute, and whose pods the drain skips', [FAILED], { skip: [WEB] }, 0, []],
  ['Kubernetes cannot compute, and whose old counts let a broken pod go', [FAILED], on(SICK), 0, []],
  ['Kubernetes may compute again soon', [{ ...FAILED, syncFailure: 'found no controllers for pod' }], {}, 1, []],
  ['can lose its tied pod', [FINE], { tied }, 0, []],
  ['has two pods on one node', [FINE], on(POD, TWIN), 0, []],
  [
    'has two tied pods on one node',
    [FINE],
    { ...on(POD, TWIN), tied },
    1,
    [expect.stringContaining('"maxUnavailable":2')],
  ],
  ['needs a number of pods', [{ ...HOPELESS, minAvailable: 2 }], {}, 1, [expect.stringContaining('Add 1 replica')]],
  ['needs 100 %', [{ ...HOPELESS, minAvailable: '100%' }], {}, 1, [expect.not.stringContaining('replica')]],
  ['needs all its pods', [HOPELESS], {}, 1, [NEVER]],
  ['needs all its pods, which the drain may delete', [HOPELESS], { onBlocked: 'force' }, 1, []],
  ['needs all its pods, which the drain skips', [HOPELESS], { skip: [WEB] }, 0, []],
  ['needs all its pods, for whose end the drain waits', [HOPELESS], { waitCompleted: [WEB] }, 0, []],
  ['needs all its pods, whose successors start first', [HOPELESS], { moved: new Set([POD.uid]) }, 0, []],
  ['needs pods on other nodes', [HOPELESS], { pods: [] }, 0, []],
  ['shares a pod with another one', [FINE, { ...FINE, name: 'all' }], {}, 0, [expect.stringContaining('(web, all)')]],
  ['needs all pods of an operator', [HOPELESS], MANAGED, 1, []],
  ['can lose a pod of an operator', [FINE], MANAGED, 0, []],
  [
    'belongs to an operator, unlike its pods with data',
    [OWNED],
    on({ ...POD, writesTo: 'hostPath volume osd' }),
    1,
    [],
  ],
  ['belongs to an operator, and lacks a pod', [{ ...OWNED, currentHealthy: 1 }], {}, 1, []],
  [
    'belongs to an installer',
    [OWNED],
    {},
    1,
    [expect.stringMatching(/in its owner, Cluster\S+ pg, which would revert/)],
  ],
  ['has no limit', [NO_LIMIT], {}, 1, [expect.stringMatching(/has neither minAvailable.*"maxUnavailable":1/)]],
  ['has no limit, and a pod that starts first', [NO_LIMIT], { moved: new Set([POD.uid]) }, 1, [NEVER]],
  ['has no limit, but lets a broken pod go', [{ ...NO_LIMIT, allowsUnhealthy: true }], on(SICK), 0, []],
  ['shares the pod of an operator with another one', [FINE, { ...FINE, name: 'all' }], MANAGED, 1, []],
  [
    'needs all its pods, which have volumes',
    [HOPELESS],
    on({ ...POD, claims: ['data'] }),
    1,
    [expect.stringContaining('data can be lost')],
  ],
  ['has a twin in another namespace', [FINE, { ...FINE, namespace: 'test' }], {}, 0, []],
])('CKS-16 the plan for a disruption budget that %s', (_, budgets, changes, warnings, failures) => {
  const drained = { pods: [{ node: 'w-1', pods: [POD] }], moved: new Set<string>(), ...changes }

  const found = listsOf(blockingBudgets(drained, budgets, { ...DRAIN_POLICY, ...changes }))

  expect(warningsOf(found)).toHaveLength(warnings)
  expect(found.predictedFailures.map(({ why }) => why)).toEqual(failures)
})

it('names a budget in its command so that kubectl cannot take the name for an option', () => {
  const budget = { ...HOPELESS, name: '--dry-run=server' }

  const [finding] = blockingBudgets({ ...on(POD), moved: new Set() }, [budget], DRAIN_POLICY)

  const commands = finding?.remedies?.flatMap(({ command }) => command?.slice(0, 5).join(' ') ?? [])
  expect(commands).toEqual(['kubectl patch pdb/--dry-run=server -n shop'])
})
