import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import {
  isHopeless,
  selectsPod,
  sharedBudgets,
  usersOf,
  withoutSharedBudgets,
} from '../../../../src/core/drain/disruption-budgets.ts'
import { sayFinding } from '../../../../src/core/findings/finding.ts'
import { batchNodeName } from '../../../../src/core/model/batch.ts'
import type { BudgetRecord, LabelSelector, PodRecord } from '../../../../src/core/model/pods.ts'
import { aBatch, aPod, aWorker } from '../../../support/builders.ts'

const WEB: LabelSelector = { matchLabels: { app: 'web' }, matchExpressions: [] }

function aBudget(overrides: Partial<BudgetRecord> = {}): BudgetRecord {
  return {
    namespace: 'shop',
    name: 'web',
    selector: WEB,
    disruptionsAllowed: 1,
    currentHealthy: 3,
    desiredHealthy: 2,
    expectedPods: 3,
    ...overrides,
  }
}

const web = (overrides: Partial<PodRecord> = {}) => aPod({ labels: { app: 'web' }, ...overrides })

describe('a PodDisruptionBudget', () => {
  const expression = (operator: string, ...values: string[]): LabelSelector => ({
    matchLabels: {},
    matchExpressions: [{ key: 'app', operator, values }],
  })

  it.each<[string, LabelSelector | null, boolean]>([
    ['a budget without a selector protects no pod', null, false],
    ['an empty selector matches every pod in the namespace', { matchLabels: {}, matchExpressions: [] }, true],
    ['the pod has the label', WEB, true],
    ['the label of the pod has another value', { ...WEB, matchLabels: { app: 'db' } }, false],
    ['the pod has only one of two labels', { ...WEB, matchLabels: { app: 'web', tier: 'front' } }, false],
    ['the operator In, with the value of the pod', expression('In', 'db', 'web'), true],
    ['the operator In, with other values only', expression('In', 'db'), false],
    ['the operator NotIn, with another value', expression('NotIn', 'db'), true],
    ['the operator NotIn, with the value of the pod', expression('NotIn', 'web'), false],
    ['the operator Exists', expression('Exists'), true],
    ['the operator DoesNotExist', expression('DoesNotExist'), false],
    [
      'the label matches, but an expression does not',
      { ...expression('DoesNotExist'), matchLabels: { app: 'web' } },
      false,
    ],
    ['an unknown operator counts as a match', expression('Gt', '1'), true],
  ])('protects a pod only if its selector matches: %s', (_, selector, expected) => {
    expect(selectsPod(aBudget({ selector }), web())).toBe(expected)
  })

  it.each<[string, LabelSelector, boolean]>([
    ['the operator NotIn', expression('NotIn', 'db'), true],
    ['the operator In', expression('In', 'web'), false],
    ['the operator Exists', expression('Exists'), false],
    ['the operator DoesNotExist', expression('DoesNotExist'), true],
  ])('evaluates its selector for a pod without the label: %s', (_, selector, expected) => {
    expect(selectsPod(aBudget({ selector }), aPod())).toBe(expected)
  })

  it('does not protect a pod in another namespace', () => {
    expect(selectsPod(aBudget(), web({ namespace: 'billing' }))).toBe(false)
  })
})

interface HopelessRow {
  readonly id: string
  readonly kind: string
  readonly what: string
  readonly pdb: { expected: number; desired: number; current: number; allowed: number }
  readonly expect: { hopeless: boolean }
}

const FIXTURE = JSON.parse(readFileSync(new URL('../../../fixtures/drain-verdicts.json', import.meta.url), 'utf8')) as {
  readonly rows: readonly HopelessRow[]
}

describe('a PodDisruptionBudget that can never allow an eviction', () => {
  const rows = FIXTURE.rows.filter(({ kind }) => kind === 'pdb-hopeless')

  it('is tested with cases from other drain tools', () => {
    expect(rows.length).toBeGreaterThan(2)
  })

  it.each([
    ...rows.map(({ id, what, pdb, expect: { hopeless } }) => [`${id} ${what}`, pdb, hopeless] as const),
    ['all three pods are healthy and needed', { expected: 3, desired: 3, current: 3, allowed: 0 }, true] as const,
    ['the only pod is healthy and needed', { expected: 1, desired: 1, current: 1, allowed: 0 }, true] as const,
    ['more pods are needed than exist', { expected: 1, desired: 2, current: 1, allowed: 0 }, true] as const,
    [
      'an eviction is in progress, and the budget may allow another one later',
      { expected: 3, desired: 2, current: 3, allowed: 0 },
      false,
    ] as const,
    ['the budget selects no pods', { expected: 0, desired: 0, current: 0, allowed: 0 }, false] as const,
  ])('is recognized from its status: %s', (_, { expected, desired, current, allowed }, hopeless) => {
    const budget = aBudget({
      expectedPods: expected,
      desiredHealthy: desired,
      currentHealthy: current,
      disruptionsAllowed: allowed,
    })

    expect(isHopeless(budget)).toBe(hopeless)
  })
})

describe('a batch whose nodes have pods of the same PodDisruptionBudget', () => {
  const three = aBatch([aWorker('w-1'), aWorker('w-2'), aWorker('w-3')])

  function together(pods: Record<string, PodRecord[]>, ...budgets: BudgetRecord[]): string[] {
    const podsOf = Object.entries(pods).map(([node, its]) => ({ node, pods: its }))
    return withoutSharedBudgets(three, podsOf, budgets).batch.nodes.map(batchNodeName)
  }

  it.each<[string, Record<string, PodRecord[]>, Partial<BudgetRecord>, string[]]>([
    [
      'one eviction is allowed, and each node needs one',
      { 'w-1': [web()], 'w-2': [web()], 'w-3': [web()] },
      {},
      ['w-1'],
    ],
    [
      'two evictions are allowed, and each node needs one',
      { 'w-1': [web()], 'w-2': [web()], 'w-3': [web()] },
      { disruptionsAllowed: 2 },
      ['w-1', 'w-2'],
    ],
    ['a node without pods of the budget is not postponed', { 'w-1': [web()], 'w-2': [web()] }, {}, ['w-1', 'w-3']],
    [
      'the first node is always kept, even if no eviction is allowed',
      { 'w-1': [web(), web()] },
      { disruptionsAllowed: 0 },
      ['w-1', 'w-2', 'w-3'],
    ],
    [
      'a single node with pods of the budget is always kept',
      { 'w-2': [web(), web(), web()] },
      { disruptionsAllowed: 0 },
      ['w-1', 'w-2', 'w-3'],
    ],
    [
      'pods of DaemonSets do not count',
      {
        'w-1': [web()],
        'w-2': [web({ controller: { apiVersion: 'apps/v1', kind: 'DaemonSet', name: 'a' } })],
      },
      {},
      ['w-1', 'w-2', 'w-3'],
    ],
    ['static pods do not count', { 'w-1': [web()], 'w-2': [web({ mirror: true })] }, {}, ['w-1', 'w-2', 'w-3']],
    [
      'terminating pods do not count',
      { 'w-1': [web()], 'w-2': [web({ terminating: true })] },
      {},
      ['w-1', 'w-2', 'w-3'],
    ],
    ['finished pods do not count', { 'w-1': [web()], 'w-2': [web({ phase: 'Succeeded' })] }, {}, ['w-1', 'w-2', 'w-3']],
    [
      'pods in other namespaces do not count',
      { 'w-1': [web()], 'w-2': [web({ namespace: 'billing' })] },
      {},
      ['w-1', 'w-2', 'w-3'],
    ],
  ])('keeps the nodes that the budget allows to drain together: %s', (_, pods, budget, expected) => {
    expect(together(pods, aBudget(budget))).toEqual(expected)
  })

  it('evaluates each budget separately', () => {
    const db = aBudget({ name: 'db', selector: { ...WEB, matchLabels: { app: 'db' } } })
    const dbPod = aPod({ labels: { app: 'db' } })

    expect(together({ 'w-1': [web()], 'w-2': [dbPod], 'w-3': [dbPod] }, aBudget(), db)).toEqual(['w-1', 'w-2'])
  })

  it('reports which node is postponed, after which node and why', () => {
    const podsOf = [
      { node: 'w-1', pods: [web()] },
      { node: 'w-2', pods: [web()] },
    ]

    expect(withoutSharedBudgets(three, podsOf, [aBudget()]).notes.map(sayFinding)).toEqual([
      'the drain of w-1, and disruption budget shop/web, which allows 1 eviction now',
    ])
  })

  it.each<[string, number, string[]]>([
    ['one eviction is allowed, and the running drain needs it', 1, ['w-3']],
    ['two evictions are allowed', 2, ['w-1', 'w-3']],
    ['no eviction is allowed now', 0, ['w-3']],
  ])('counts the pods on nodes that are being drained already: %s', (_, disruptionsAllowed, expected) => {
    const podsOf = ['w-1', 'w-2'].map((node) => ({ node, pods: [web()] }))
    const draining = [{ node: 'w-9', pods: [web()] }]

    const { batch } = withoutSharedBudgets(three, podsOf, [aBudget({ disruptionsAllowed })], draining)

    expect(batch.nodes.map(batchNodeName)).toEqual(expected)
  })

  it.each<[string, number, string[]]>([
    [
      'two nodes need an eviction, and one is allowed',
      1,
      [expect.stringContaining('w-1, w-2 may wait for each other: they share disruption budget shop/web') as string],
    ],
    ['two nodes need an eviction, and two are allowed', 2, []],
  ])('is named in the plan: %s', (_, disruptionsAllowed, expected) => {
    const podsOf = ['w-1', 'w-2'].map((node) => ({ node, pods: [web()] }))

    expect(
      sharedBudgets([...podsOf, { node: 'w-3', pods: [] }], [aBudget({ disruptionsAllowed })]).map(sayFinding),
    ).toEqual(expected)
  })

  it('lists the nodes with unfinished pods of the budget', () => {
    const podsOf = [
      { node: 'w-1', pods: [web({ phase: 'Failed' })] },
      { node: 'w-2', pods: [aPod(), web()] },
    ]

    expect(usersOf(aBudget(), podsOf)).toEqual([{ node: 'w-2', pods: [web()] }])
  })
})
