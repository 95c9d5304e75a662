import { expect, it } from 'vitest'
import { type BatchFailure, type Ending, lastErrorOf, stopSoFar } from '../../../src/workflows/outcome.ts'
import type { RolloutState } from '../../../src/workflows/state/rollout-state.ts'

const FAILURE = {
  node: 'w-1',
  step: 'drain',
  type: 'DrainBlocked',
  message: 'blocked',
  outcome: 'failed',
} as BatchFailure
const DOUBT = { workload: 'shop/web', cause: 'newTemplate' } as const

it.each([
  [[], undefined],
  [[DOUBT], [DOUBT]],
])('stores the doubts %j of a failure only if it has some', (doubts, stored) => {
  const { failed } = stopSoFar({ kind: 'failed', failures: [{ ...FAILURE, doubts }] }, {} as RolloutState['display'])

  expect(failed.map((one) => one.doubts)).toEqual([stored])
})

it.each<[Ending, string[], string | undefined]>([
  [{ kind: 'done' }, [], undefined],
  [{ kind: 'done' }, ['w-2'], 'leftOut'],
  [{ kind: 'cancelled', natively: false }, ['w-2'], 'cancel'],
  [{ kind: 'failed', failures: [FAILURE] }, ['w-2'], 'failure'],
])('says what the last error is after %j, with the skipped nodes %j', (ending, names, kind) => {
  const view = { quarantined: [], skipped: names.map((name) => ({ name, pool: 'worker', why: 'it is off' })) }
  const state = { requests: { cancel: { by: 'an operator' } }, fleet: { view } }

  expect(lastErrorOf(ending, state as unknown as RolloutState, 'prod').lastErrorKind).toBe(kind)
})
