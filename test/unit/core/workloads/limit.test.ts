import { expect, it } from 'vitest'
import { budgetObstacle } from '../../../../src/core/drain/budget-obstacle.ts'
import { drainAdvice } from '../../../../src/core/drain/drain-advice.ts'
import type { Standing } from '../../../../src/core/drain/standing.ts'
import { listsOf } from '../../../../src/core/findings/lists.ts'
import { sayRemedies } from '../../../../src/core/findings/remedy.ts'
import { blockingBudgets } from '../../../../src/core/forecast/blocking-budgets.ts'
import type { BudgetRecord } from '../../../../src/core/model/pods.ts'
import { type Guards, limitOf, needsSuccessors } from '../../../../src/core/workloads/limit.ts'
import { ListedPods } from '../../../../src/core/workloads/pod-lookup.ts'
import { primariesIn } from '../../../../src/core/workloads/primaries.ts'
import { skipRemedies } from '../../../../src/core/workloads/skip-remedies.ts'
import { DEFAULT_POLICY } from '../../../../src/core/workloads/workload.ts'
import { DRAIN_POLICY } from '../../../support/builders.ts'
import { budgetFor, FOR_PRIMARY, fails, judged, on, PENDING, type Pod, PRIMARY, podsOf } from './situations.ts'

const owner = { apiVersion: 'example.com/v1', kind: 'Database', name: 'db' }
const WITH_ROLE = { matchLabels: {}, matchExpressions: [{ key: 'role', operator: 'Exists', values: [] }] }
const SKIPS_PRIMARY = { namespace: 'shop', matchLabels: { role: 'master' }, matchExpressions: [] }
const WITHOUT_DATA = { ...PRIMARY, claims: [] }
const OTHER_SET = { controller: { apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'canary' } }

it.each<[string, Pod[], Partial<Guards>, string, number]>([
  ['no budget', [{}, {}], {}, 'spec', 2],
  ['no pod', [], { budgets: budgetFor(1) }, 'spec', 2],
  ['a budget', [{}, {}], { budgets: budgetFor(1) }, 'budget', 3],
  ['a budget for other pods', [{}, {}], { budgets: FOR_PRIMARY }, 'spec', 2],
  ['a budget of an operator', [{}], { budgets: budgetFor(1).map((one) => ({ ...one, owner })) }, 'operator', 3],
  ['pods of an operator under a budget', [{ controller: owner }], { budgets: budgetFor(1) }, 'operator', 3],
  ['a budget for its primary', [PRIMARY, {}], { budgets: FOR_PRIMARY }, 'operator', 2],
  ['a primary without a replica', [PRIMARY, { phase: 'Failed' }], { budgets: FOR_PRIMARY }, 'operator', 0],
  ['a primary under a budget for all pods', [PRIMARY], { budgets: budgetFor(1) }, 'budget', 3],
  [
    'a pod without data, beside a failed one',
    [WITHOUT_DATA, { phase: 'Failed' }],
    { budgets: FOR_PRIMARY },
    'budget',
    0,
  ],
  ['a budget for one of its versions', [WITHOUT_DATA, OTHER_SET], { budgets: FOR_PRIMARY }, 'spec', 2],
  [
    'pods of an operator that its budget leaves out',
    [WITHOUT_DATA, { controller: owner }],
    { budgets: FOR_PRIMARY },
    'spec',
    2,
  ],
  [
    'a budget of an operator for other pods',
    [{}],
    { budgets: budgetFor(1).map((one) => ({ ...one, owner, selector: WITH_ROLE })) },
    'spec',
    2,
  ],
  [
    'only one pod in workloads.skip',
    [PRIMARY, {}],
    { workloads: { ...DEFAULT_POLICY, skip: [SKIPS_PRIMARY] } },
    'spec',
    2,
  ],
  ['the checks turned off', [{}], { workloads: { ...DEFAULT_POLICY, recovery: 'ignore' } }, 'nothing', 8],
])('the limit of a workload with %s', (_, pods, guards, by, ofEight) => {
  const limit = limitOf(podsOf(pods), { budgets: [], workloads: DEFAULT_POLICY, ...guards })

  expect([limit.by, limit.atOnce(8)]).toEqual([by, ofEight])
})

const sharing = (...volumes: { servesManyNodes?: true }[]): Pod => ({
  claims: ['data'],
  volumes: volumes.map((one) => ({ isNodePath: false, nodeTerms: [], ...one })),
})
const withHealthy = (desiredHealthy: number, pods: number) =>
  budgetFor(desiredHealthy, pods).map((budget) => ({ ...budget, currentHealthy: pods }))

it.each<[string, Pod[], BudgetRecord[], boolean]>([
  ['a single replica', [{}], [], true],
  ['a single replica whose budget would block the drain', [{}], withHealthy(1, 1), true],
  ['two replicas, which go one after the other', [{}, {}], [], false],
  ['two replicas whose budget keeps one', [{}, {}], withHealthy(1, 2), false],
  ['two replicas whose budget also counts the pods of another workload', [{}, {}], withHealthy(3, 5), true],
  ['two replicas with one volume for a single node', [sharing({}), sharing({})], [], true],
  ['two replicas with one volume for many nodes', Array(2).fill(sharing({ servesManyNodes: true })), [], false],
])('whether drain.startFirst: auto is needed for %s', (_, pods, budgets, isNeeded) => {
  expect(needsSuccessors(podsOf(pods), { budgets, workloads: DEFAULT_POLICY })).toBe(isNeeded)
})

it.each<[string, Pod[], number]>([
  ['Patroni', [PRIMARY, {}], 1],
  ['CloudNativePG', [{ ...PRIMARY, labels: { app: 'db', 'cnpg.io/instanceRole': 'primary' } }, {}], 1],
  ['replicas', [{ ...PRIMARY, labels: { role: 'replica', branch: 'master' } }, {}], 0],
  ['Crunchy', [PRIMARY, { ...PRIMARY, ...OTHER_SET, labels: { role: 'replica' } }], 1],
  ['a single instance', [PRIMARY], 0],
  ['a single instance beside another application', [PRIMARY, OTHER_SET], 0],
  ['pods without data', [{ ...PRIMARY, claims: [] }, {}], 0],
  ['a primary that is down', [{ ...PRIMARY, ready: false }, {}], 0],
  ['the masters of Elasticsearch', [PRIMARY, PRIMARY], 0],
])('the primaries among %s', (_, pods, count) => {
  expect(primariesIn(new ListedPods(podsOf(pods)))).toHaveLength(count)
})

it.each<[string, Standing]>([
  ['its budget', { kind: 'held', budget: 'shop/web', why: '' }],
  ['its replica', { kind: 'paced', why: '' }],
])('no advice removes the protection of a primary that waits for %s', (_, standing) => {
  const siblings = podsOf([PRIMARY, {}])
  const standings = siblings.slice(0, 1).map((pod) => ({ pod, standing }))
  const budgets = standing.kind === 'held' ? FOR_PRIMARY.map((budget) => ({ budget, unready: [], siblings })) : []

  const { remedies } = drainAdvice(
    { policy: DRAIN_POLICY, unavoidable: undefined, isTied: () => true, standings },
    budgets,
  )

  expect(sayRemedies(remedies)).not.toMatch(/kubectl patch|skip|add 1 replica/)
  expect(/switchover/.test(sayRemedies(remedies))).toBe(standing.kind === 'held')
  expect(skipRemedies([judged([PRIMARY, fails('new-1')])])).toEqual([])
})

it.each<[string, Pod[], string, number]>([
  ['with a replica', [PRIMARY, on('old-1')], 'budgetOfOperator', 0],
  ['without one', [PRIMARY], 'primaryWithoutReplica', 1],
  ['without data', [WITHOUT_DATA], 'budgetNeverAllows', 1],
])('the plan for the budget of a primary %s', (_, some, code, failures) => {
  const pods = podsOf(some)
  const drained = { pods: [{ node: 'old-2', pods: pods.slice(0, 1) }], all: new ListedPods(pods) }

  const plan = listsOf(blockingBudgets({ ...drained, moved: new Set() }, FOR_PRIMARY, DRAIN_POLICY))

  expect([plan.findings.map((one) => one.code), plan.predictedFailures.length]).toEqual([[code], failures])
})

it.each([
  ['is down', 1, ['repair']],
  ['is healthy, and the budget needs both', 2, ['relax']],
])('the remedies for a tied primary whose replica %s', (_, currentHealthy, kinds) => {
  const budget = { ...budgetFor(currentHealthy, 2)[0], currentHealthy } as BudgetRecord
  const broken = podsOf(currentHealthy === 1 ? [PENDING] : [])

  expect(
    budgetObstacle({ budget, pods: podsOf([PRIMARY]), tied: 1, broken })?.remedies.map(({ kind }) => kind),
  ).toEqual(kinds)
})
