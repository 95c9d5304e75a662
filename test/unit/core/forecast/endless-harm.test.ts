import { describe, expect, it } from 'vitest'
import { NO_ROLE } from '../../../../src/core/drain/start-first.ts'
import { endlessHarms } from '../../../../src/core/forecast/endless-harm.ts'
import { type ImpactFacts, SAME_SIZE } from '../../../../src/core/forecast/impact-facts.ts'
import type { NodeRecord } from '../../../../src/core/model/node.ts'
import type { BudgetRecord, PodRecord } from '../../../../src/core/model/pods.ts'
import type { DrainPolicy } from '../../../../src/core/model/spec.ts'
import { DEFAULT_POLICY, workloadOf } from '../../../../src/core/workloads/workload.ts'
import { aNode, aPod, DRAIN_POLICY } from '../../../support/builders.ts'

function factsOf(drained: readonly string[], changes: Partial<ImpactFacts>): ImpactFacts {
  return {
    nodes: ['w-1', 'w-2'].map((name) => aNode(name)),
    pods: [],
    drains: new Map(drained.map((name) => [name, SAME_SIZE])),
    policy: { ...DRAIN_POLICY, startFirst: 'auto' },
    workloads: DEFAULT_POLICY,
    budgets: [],
    obstacles: new Map(),
    daemonSets: new Set(),
    silentSeconds: 0,
    ...changes,
  }
}

describe('a disruption budget', () => {
  const WEB = { namespace: 'shop', matchLabels: { app: 'web' }, matchExpressions: [] }
  const controller = { apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'web-abc' }
  const POD = aPod({ nodeName: 'w-1', controller, labels: { app: 'web', 'pod-template-hash': 'abc' } })
  const TWIN = { ...POD, name: 'web-2', uid: 'twin', nodeName: 'w-2' }
  const NEAR = { ...TWIN, nodeName: 'w-1' }
  const COUNTS = { expectedPods: 2, currentHealthy: 2, desiredHealthy: 2, disruptionsAllowed: 0 }
  const ALL: BudgetRecord = { namespace: 'shop', name: 'web', selector: WEB, minAvailable: 2, ...COUNTS }
  const SPARE = { ...ALL, minAvailable: 1, desiredHealthy: 1, disruptionsAllowed: 1 }
  const SHORT = { ...SPARE, currentHealthy: 1, disruptionsAllowed: 0 }
  const ONE = { ...SHORT, expectedPods: 1 }
  const ownedBy = (apiVersion: string, kind: string) => (pod: PodRecord) => ({
    ...pod,
    controller: { apiVersion, kind, name: 'web' },
  })
  const [ofSet, ofOperator] = [ownedBy('apps/v1', 'StatefulSet'), ownedBy('db.example.com/v1', 'Cluster')]
  const onDisk = (pod: PodRecord): PodRecord => ({
    ...ofSet(pod),
    volumes: [{ isNodePath: true, nodeTerms: [] }],
  })
  const because = (why: string) => ({ obstacles: new Map([[workloadOf(POD) ?? '', why]]) })
  const WITHOUT_ROLE = { ...because(NO_ROLE), lackRole: new Set(because(NO_ROLE).obstacles.keys()) }
  const STARTING = { ...TWIN, ready: false, ageSeconds: 5 }
  const CRASHING = { ...NEAR, ready: false, hasFailed: true as const, whyNotReady: 'CrashLoopBackOff' }

  type Changes = Partial<Pick<ImpactFacts, 'pods' | 'obstacles' | 'lackRole'> & DrainPolicy> & {
    readonly tied?: PodRecord[]
  }

  function harmsOf(
    budgets: BudgetRecord[],
    { tied = [], pods = [POD, TWIN], obstacles, lackRole, ...policy }: Changes,
  ) {
    const facts = factsOf(['w-1'], { budgets, pods, ...(obstacles && { obstacles }), ...(lackRole && { lackRole }) })
    return endlessHarms({ ...facts, policy: { ...facts.policy, ...policy } }, { tied, guessed: new Set() })
  }

  it.each<[string, BudgetRecord, Changes, string?]>([
    ['needs all its pods, whose successors start first', ALL, {}],
    ['needs all its pods, without drain.startFirst', ALL, { startFirst: [] }, 'budgetNeverAllows'],
    ['needs all its pods, without the role', ALL, WITHOUT_ROLE, 'budgetNeverAllows'],
    ['needs all its pods, without room for another', ALL, { tied: [POD] }, 'budgetNeverAllows'],
    [
      'needs all its pods, and one crashes',
      { ...ALL, expectedPods: 3, desiredHealthy: 3 },
      { pods: [POD, TWIN, { ...CRASHING, uid: 'third' }] },
      'budgetNeverAllows',
    ],
    ['can spare a pod', SPARE, {}],
    ['needs all its pods, which the drain may delete', ALL, { onBlocked: 'force' }],
    ['needs all its pods, whose node may go last', ALL, { onBlocked: 'quarantine' }],
    ['needs all its pods, which the drain skips', ALL, { skip: [WEB] }],
    ['needs all its pods, which start first', ALL, { startFirst: [WEB] }],
    ['needs all pods of an operator', ALL, { pods: [POD, TWIN].map(ofOperator) }],
    ['needs its only pod, which starts first', ONE, { pods: [POD] }],
    ['needs its only pod, whose successor waits for a new node', ONE, { pods: [POD], tied: [POD] }],
    ['needs its only pod, of a StatefulSet', ONE, { pods: [ofSet(POD)] }, 'budgetNeverAllows'],
    ['needs a pod that ends by itself', ONE, { pods: [{ ...ownedBy('batch/v1', 'Job')(POD), runsToEnd: true }] }],
    ['waits for a starting pod', SHORT, { pods: [POD, STARTING] }],
    ['waits for a crashing pod', { ...SHORT, currentHealthy: 0 }, { pods: [CRASHING, { ...POD, ready: false }] }],
    ['waits for a StatefulSet that still grows', { ...ALL, currentHealthy: 1 }, { pods: [POD, STARTING].map(ofSet) }],
    [
      'needs all pods, and one starts',
      { ...ALL, currentHealthy: 1 },
      { pods: [POD, STARTING], startFirst: [] },
      'budgetNeverAllows',
    ],
    ['needs pods that lack room on other nodes', SPARE, { pods: [POD, NEAR], tied: [POD, NEAR] }],
    [
      'needs pods whose disks are on one node',
      SPARE,
      { pods: [POD, NEAR].map(onDisk), tied: [POD, NEAR].map(onDisk) },
      'budgetNeedsNode',
    ],
    ['has no limit', { ...SPARE, hasNoLimit: true }, {}, 'budgetNeverAllows'],
    [
      'Kubernetes cannot compute',
      { ...SPARE, syncFailure: 'jobs.batch does not implement the scale subresource' },
      {},
      'budgetNotComputed',
    ],
    ['Kubernetes may compute again soon', { ...SPARE, syncFailure: 'found no controllers for pod' }, {}],
  ])('CKS-16 that %s', (_, budget, changes, code) => {
    expect(harmsOf([budget], changes)).toMatchObject(code ? [{ level: 'refusal', code }] : [])
  })

  it.each([SPARE, ALL])('is refused beside a second one, which no force or successor passes', (budget) => {
    const found = harmsOf([budget, { ...SPARE, name: 'all' }], { onBlocked: 'force' })

    expect(found).toMatchObject([{ level: 'refusal', code: 'overlappingBudgets' }])
  })

  const [SELECT, GROW, LOWER] = [/first: add .* to drain\.startFirst$/, /minReplicas of its HPA/, /^lower/]

  it.each<[string, BudgetRecord, Changes, RegExp[]]>([
    ['of a Deployment', ALL, { startFirst: [] }, [SELECT, GROW, LOWER]],
    ['without the role', ALL, WITHOUT_ROLE, [/first\.yaml\)$/, GROW, LOWER]],
    ['of one pod, without the role', ONE, { pods: [POD], ...WITHOUT_ROLE }, [/first\.yaml\)$/, GROW, LOWER]],
    ['of a Deployment without a surge', ALL, because('its Deployment has maxSurge 0'), [GROW, LOWER]],
    ['of a StatefulSet', ALL, { pods: [POD, TWIN].map(ofSet) }, [GROW, LOWER]],
    ['that needs more pods than it has', { ...ALL, desiredHealthy: 3 }, {}, [/add 2 replicas/, LOWER]],
    ['whose pod has no other node', ALL, { tied: [POD] }, [LOWER, /drain\.skip/]],
  ])('%s gets the advice that works, the safest first', (_, budget, changes, texts) => {
    const [found] = harmsOf([budget], changes)

    expect(found?.remedies?.map(({ text }) => text)).toEqual(texts.map((text) => expect.stringMatching(text)))
  })
})

describe('the drain of a control-plane node', () => {
  const control = (count: number, fields: Partial<NodeRecord> = {}): NodeRecord[] =>
    Array.from({ length: count }, (_, at) => aNode(`c-${at + 1}`, { controlPlane: true, ...fields }))
  const ETCD = ['e-1', 'e-2', 'e-3'].map((name) => aNode(name, { etcdRole: true }))
  const FUTURE = aNode('a node like c-1', { controlPlane: true, future: {} })

  it.each<[string, NodeRecord[], string[], string[], RegExp?]>([
    ['of three', control(3), [], ['c-1']],
    ['of three, beside a dead one', control(3), ['c-3'], ['c-1'], /needs 2 of 3 nodes, and c-3 is not Ready/],
    ['of three, if it is the dead one', control(3), ['c-3'], ['c-3']],
    ['together with the dead one', control(3), ['c-3'], ['c-1', 'c-3'], /without c-1: .*Repair c-3 first/],
    ['together with a second of three', control(3), [], ['c-1', 'c-2'], /without c-1, c-2: .*one by one/],
    ['of five, beside a dead one', control(5), ['c-3'], ['c-1']],
    ['of four, beside a dead one', control(4), ['c-3'], ['c-1'], /needs 3 of 4/],
    ['that is the only one', control(1), [], ['c-1']],
    ['of two', control(2), [], ['c-1']],
    ['of two, beside a dead one', control(2), ['c-2'], ['c-1'], /c-2 is not Ready/],
    ['that is a worker node, beside a dead one', control(3), ['c-3'], ['w-1']],
    ['beside a dead one, if etcd has its own nodes', [...control(3), ...ETCD], ['c-3'], ['c-1']],
    ['that runs only etcd, beside a dead one', [...control(3), ...ETCD], ['e-3'], ['e-1'], /e-3 is not Ready/],
    ['of k3s without etcd, beside a dead one', control(3, { kubeletVersion: 'v1.34.1+k3s1' }), ['c-3'], ['c-1']],
    ['beside a dead one, with an autoscaler', [...control(3), FUTURE, FUTURE], ['c-3'], ['c-1'], /needs 2 of 3/],
  ])('%s', (_, servers, dead, names, refusal) => {
    const nodes = [...servers, aNode('w-1')].map((node) =>
      dead.includes(node.name) ? { ...node, ready: 'unknown' as const } : node,
    )

    const found = endlessHarms(factsOf(names, { nodes, drain: { names } }))

    expect(found.map(({ reason, remedy }) => `${reason}. ${remedy}`)).toEqual(
      refusal ? [expect.stringMatching(refusal)] : [],
    )
  })
})
