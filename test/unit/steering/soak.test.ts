import { expect, it } from 'vitest'
import { approvalRequest } from '../../../src/core/admission/approval-request.ts'
import { afterCheck, hasPassed, type SoakCheck } from '../../../src/core/admission/soak.ts'
import type { BatchNode } from '../../../src/core/model/batch.ts'
import { type Soak, START_STATE } from '../../../src/core/model/steering-state.ts'
import { withPosition, withSoak } from '../../../src/core/steering/stages.ts'

const observed = { nodes: [], nodeCount: 0, pods: 0, workloads: [], workloadCount: 0 }
const FINE = { brokenNodes: [], harmed: [], hasPods: true, observed }
const CHECKS: Readonly<Record<string, Partial<SoakCheck>>> = {
  '?': { gates: [{ name: 'errors', verdict: 'unknown', why: 'no series' }] },
  G: { gates: [{ name: 'errors', verdict: 'fail', why: 'too high' }] },
  O: { gates: [{ name: 'volumes', verdict: 'fail', why: 'degraded', mayRecover: true }] },
  N: { report: { ...FINE, brokenNodes: ['w-1 is not ready'] } },
  a: { report: { ...FINE, harmed: [{ id: 'a', why: 'a lacks a pod' }] } },
  b: { report: { ...FINE, harmed: [{ id: 'b', why: 'b lacks a pod' }] } },
  u: { report: { unknown: 'no response' } },
}

// Each character is one minute. A dot is a good check, and a space is a minute without a worker.
it.each([
  ['passes after its time', '....', 'passed'],
  ['does not pass early', '...', 'open'],
  ['does not count the time of an unknown gate', '.????...', 'open'],
  ['goes on when the gate is known again', '..????...', 'passed'],
  ['does not count the time without the cluster', '.uuuu.', 'open'],
  ['does not count a worker outage', '.      ..', 'open'],
  ['fails with a gate', '.G', 'failed'],
  ['lets a gate on objects recover', '.OO.', 'passed'],
  ['fails with a gate on objects that stays false', '.OOO', 'failed'],
  ['fails with a node at its last check', '...N', 'failed'],
  ['lets a workload recover', '.aa.', 'passed'],
  ['waits for a workload at its end', '...aa', 'open'],
  ['fails with a workload that does not recover', '...aaa', 'failed'],
  ['ends in a cluster where some pod always starts', 'ababa', 'passed'],
])('a soak of three minutes %s', (_, minutes, end) => {
  let soak: Soak = {
    pool: 'w',
    leftMs: 180_000,
    checkedAtMs: null,
    unknown: [],
    harmed: [],
    sawPods: false,
    failure: null,
  }

  for (const [minute, letter] of [...minutes].entries()) {
    const check = { report: FINE, gates: [], nowMs: minute * 60_000, ...CHECKS[letter] }
    if (letter !== ' ') soak = afterCheck(soak, check, { checkSeconds: 60, recoverySeconds: 120 })
  }

  expect(soak.failure !== null ? 'failed' : hasPassed(soak) ? 'passed' : 'open').toBe(end)
})

const EMPTY = { ...FINE, hasPods: false, donor: { node: 'w-2' } as BatchNode }
const WITH_DONOR: Readonly<Record<string, Partial<SoakCheck>>> = {
  e: { report: EMPTY },
  h: { report: { ...EMPTY, harmed: [{ id: 'a', why: 'a lacks a pod' }] } },
  g: { report: EMPTY, ...CHECKS['?'] },
}

it.each([
  ['takes a donor while its nodes are empty', 'e', 'w-2', 3],
  ['takes no donor while a workload lacks pods', 'h', null, 3],
  ['takes no donor while a gate is unknown', 'g', null, 3],
  ['takes a donor after an outage', 'uue', 'w-2', 3],
  ['counts only the time with pods', 'eee..', null, 2],
  ['takes no donor once its time counts', '..e', null, 1],
])('a new soak %s', (_, minutes, donor, minutesLeft) => {
  let soak = withSoak(START_STATE, 'w', 180).soak as Soak

  for (const [minute, letter] of [...minutes].entries()) {
    const check = { report: FINE, gates: [], nowMs: minute * 60_000, ...CHECKS[letter], ...WITH_DONOR[letter] }
    soak = afterCheck(soak, check, { checkSeconds: 60, recoverySeconds: 120 })
  }

  expect([soak.donors?.next?.node ?? null, soak.leftMs / 60_000]).toEqual([donor, minutesLeft])
})

it('keeps the restarts for its report, also from a check with fewer pods', () => {
  const observed = { nodes: ['w-1'], nodeCount: 1, pods: 2, workloads: [], workloadCount: 0 }
  let soak: Soak = { pool: 'w', leftMs: 1, checkedAtMs: null, unknown: [], harmed: [], sawPods: true, failure: null }

  for (const seen of [{ observed }, { observed: { ...observed, pods: 1 }, restarts: 'web-1' }, { observed }])
    soak = afterCheck(
      soak,
      { report: { ...FINE, ...seen }, gates: [], nowMs: 0 },
      { checkSeconds: 60, recoverySeconds: 120 },
    )

  expect(soak.observed).toEqual({ ...observed, restarts: 'web-1' })
  const lastSoak = { ...observed, ...soak.observed, stage: 0, seconds: 60, gates: [], wasEmpty: false }
  const state = withPosition(START_STATE, 'w', { index: 1, lastSoak })
  expect(approvalRequest(state, 'w').details?.join()).toContain('web-1')
})
