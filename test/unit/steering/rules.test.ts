import { expect, it } from 'vitest'
import { admit } from '../../../src/core/admission/admit.ts'
import { whyNotApprovable, withApproval, withQuestion } from '../../../src/core/admission/approval.ts'
import { afterCheck } from '../../../src/core/admission/soak.ts'
import { type GateReading, type Soak, START_STATE, type SteeringState } from '../../../src/core/model/steering-state.ts'
import { withNodeDone, withStagesEnded } from '../../../src/core/steering/stages.ts'
import { policyOf } from '../../support/steering/policy.ts'

const policy = policyOf({
  stages: [{ nodes: 1, approval: true, approvalTimeout: '1m', soak: '1h' }],
  gates: ['stop', 'hold'].map((onFail) => ({ name: onFail, endpoint: 'main', query: 'up', min: 1, onFail })),
})
const ask = (pool: string): SteeringState =>
  withQuestion({ policy, state: START_STATE, pool, nowMs: 0 }, 'run-5f3a9c1e')
const asked = ask('worker')
const stage = 'worker/1/5f3a9c1e'
const changed = withNodeDone(START_STATE, 'worker', 60)
const reading = (name: string, verdict: GateReading['verdict']) => ({ gates: [{ name, verdict, why: name }] })

it.each<[string, SteeringState, number, string]>([
  ['a soak', withStagesEnded(policy, changed, () => false), 0, 'hold'],
  ['an open approval', asked, 59_999, 'hold'],
  ['an approval that has timed out', asked, 60_000, 'stop'],
  ['a given approval', withApproval(asked, { stage, by: 'ops', at: '' }), 60_000, 'yes'],
  ['an unknown gate', { ...changed, ...reading('stop', 'unknown') }, 0, 'hold'],
  ['a gate that fails before the first node', { ...START_STATE, ...reading('stop', 'fail') }, 0, 'hold'],
  ['a gate that fails after the first node', { ...changed, ...reading('stop', 'fail') }, 0, 'stop'],
  ['a failing gate that only holds', { ...changed, ...reading('hold', 'fail') }, 0, 'hold'],
])('%s decides only about nodes that are not cordoned yet', (_, state, nowMs, kind) => {
  const steering = { policy, state, pool: 'worker', nowMs }
  const facts = { cluster: 'prod', paused: false, cancel: 'no', failed: [], steering } as const

  const answers = (['begin', 'takeSlot', 'cordon', 'takeDown'] as const).map((intent) => admit(facts, intent).kind)

  expect(answers).toEqual(['yes', kind, kind, 'yes'])
})

it.each<[string, SteeringState, unknown, number, string]>([
  ['in advance', START_STATE, { stage, by: 'ops' }, 0, 'no stage waits'],
  ['for another stage', asked, { stage: 'worker/2/5f3a9c1e', by: 'ops' }, 0, 'another stage'],
  ['for another rollout', asked, { stage: 'worker/1/00000000', by: 'ops' }, 0, 'another rollout'],
  ['without a name', asked, { stage, by: ' ' }, 0, 'a name'],
  ['without input', asked, undefined, 0, `send {"stage": "${stage}"`],
  ['after its time', asked, { stage, by: 'ops' }, 60_000, 'is over'],
])('refuses an approval %s', (_, state, request, nowMs, why) => {
  expect(whyNotApprovable(state, request, nowMs)).toContain(why)
})

it('the id of a stage needs no quotes in a shell', () => {
  expect(ask('-gpu pool (big)').question?.stage).toMatch(/^\w[\w./-]+$/)
})

it.each([
  [23, 'hold'],
  [24, 'stop'],
])('a gate that has held the rollout for %i hours means %s', (hours, kind) => {
  const state = { ...START_STATE, ...reading('hold', 'unknown') }
  const steering = { policy, state, pool: 'worker', nowMs: hours * 3_600_000, gatedSinceMs: 0 }

  expect(admit({ cluster: 'prod', paused: false, cancel: 'no', failed: [], steering }, 'takeSlot').kind).toBe(kind)
})

it.each([
  [23, 'hold'],
  [24, 'stop'],
])('a soak that has had no clear result for %i hours means %s', (hours, kind) => {
  const soaking = withStagesEnded(policy, changed, () => false)
  const check = (soak: Soak, nowMs: number) =>
    afterCheck(soak, { report: { unknown: 'no answer' }, gates: [], nowMs }, { checkSeconds: 60, recoverySeconds: 60 })
  const nowMs = hours * 3_600_000
  const state = { ...soaking, soak: soaking.soak && check(check(soaking.soak, 0), nowMs) }
  const steering = { policy, state, pool: 'worker', nowMs }

  expect(admit({ cluster: 'prod', paused: false, cancel: 'no', failed: [], steering }, 'takeSlot').kind).toBe(kind)
})
