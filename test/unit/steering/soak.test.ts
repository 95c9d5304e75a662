import { expect, it } from 'vitest'
import { afterCheck, hasPassed, type SoakCheck } from '../../../src/core/admission/soak.js'
import type { Soak } from '../../../src/core/steering/state.js'

const FINE = { brokenNodes: [], harmed: [], hasPods: true }
const CHECKS: Readonly<Record<string, Partial<SoakCheck>>> = {
  '?': { gates: [{ name: 'errors', verdict: 'unknown', why: 'no series' }] },
  G: { gates: [{ name: 'errors', verdict: 'fail', why: 'too high' }] },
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
