import { expect, it } from 'vitest'
import type { PlanReport } from '../../../src/api/activities.js'
import { findingsOf } from '../../../src/cli/output/older-findings.js'
import { passedBudgets } from '../../../src/core/drain/disruption-budgets.js'
import {
  attention,
  expectedFailure,
  failingAt,
  impact,
  note,
  refusal,
  warning,
} from '../../../src/core/findings/finding.js'
import { listsOf, withoutPredictions } from '../../../src/core/findings/lists.js'
import { withoutPassedBudgets } from '../../../src/core/remedies/older-sentences.js'

const FINDINGS = [
  attention('waitsFirst', 'cluster', 'the rollout waits'),
  note('schedule', 'stages', 'one canary'),
  refusal('locked', 'cluster', 'the cluster is locked', 'Wait'),
  failingAt('budget', warning('budgetNeverAllows', 'shop/api', 'a budget blocks', 'add a replica')),
  failingAt('preflight', expectedFailure('preflightFails', 'w-1', 'w-1 is not Ready')),
  impact('workloadDown', 'shop/db', 'shop/db is down'),
]

it('derives each list of sentences from the findings', () => {
  expect(listsOf(FINDINGS)).toEqual({
    findings: FINDINGS,
    refusals: ['the cluster is locked. Wait'],
    warnings: ['a budget blocks; add a replica'],
    impact: ['shop/db is down'],
    notes: ['one canary', 'the rollout waits'],
    importantNotes: ['the rollout waits'],
    predictedFailures: [
      { kind: 'preflight', why: 'w-1 is not Ready' },
      { kind: 'budget', why: 'a budget blocks; add a replica' },
    ],
  })
})

it('keeps a refusal, a predicted failure and another kind of warning that come after too many warnings', () => {
  const many = Array.from({ length: 500 }, (_, index) => warning('emptyPool', `p-${index}`, 'no machine'))

  const { warnings, refusals, predictedFailures } = listsOf([...many, ...FINDINGS])

  expect([warnings.length, refusals.length, predictedFailures.length]).toEqual([101, 1, 2])
})

it('keeps each predicted failure that comes after too many other warnings', () => {
  const many = Array.from({ length: 500 }, (_, index) => warning('emptyPool', `p-${index}`, 'no machine'))
  const budgets = ['api', 'web'].map((name) => failingAt('budget', warning('budgetNeverAllows', name, name)))

  expect(listsOf([...many, ...budgets]).predictedFailures.map(({ why }) => why)).toEqual(['api', 'web'])
})

it('keeps the warnings of a request that changes no node, and predicts no failure', () => {
  expect(listsOf(withoutPredictions(FINDINGS))).toMatchObject({
    warnings: ['a budget blocks; add a replica'],
    predictedFailures: [],
  })
})

it.each([
  [[], ['shop/api']],
  [['shop/api-v2'], ['shop/api']],
  [['shop/api'], []],
])('after drains that were forced past %j, the passed budgets are %j', (forced, passed) => {
  expect(passedBudgets(FINDINGS, forced).map(({ subject }) => subject)).toEqual(passed)
})

it('finds a passed budget in the sentences of an older worker', () => {
  const warned = 'noderoll cannot drain w-2: disruption budget shop/api never allows an eviction'
  const forced = 'pod shop/api-1 was deleted although it is protected by budget shop/api (needs 1 healthy)'

  expect(withoutPassedBudgets([warned, 'another warning'])).toEqual(['another warning'])
  expect(withoutPassedBudgets([warned, forced])).toEqual([warned, forced])
})

it('shows a warning that an older workflow has added without a finding', () => {
  const plan = listsOf(FINDINGS) as PlanReport
  const mixed = { ...plan, warnings: ['a gate is closed', ...plan.warnings] }

  expect(findingsOf(plan)).toEqual(FINDINGS)
  expect(listsOf(findingsOf(mixed)).warnings).toEqual(mixed.warnings)
})
