import { expect, it } from 'vitest'
import { asSlice, withPauses } from '../../src/activities/run/with-pauses.ts'
import type { Pausable } from '../../src/core/time/pausable.ts'
import type { Deadline } from '../../src/ports/deadline.ts'

/** Without pauses, no timer fires. The calculation then gives up, so that the test can fail. */
function* calculateUntil(signal: AbortSignal): Pausable<boolean> {
  const lastMs = performance.now() + 10_000
  while (!signal.aborted && performance.now() < lastMs) yield
  return signal.aborted
}

const NEVER = new AbortController().signal as Deadline

it('lets timers fire during a calculation, and returns its result', async () => {
  expect(await withPauses({ signal: NEVER }, calculateUntil(AbortSignal.timeout(1)))).toBe(true)
})

it('ends a calculation with its attempt', async () => {
  const signal = AbortSignal.timeout(1) as Deadline
  await expect(withPauses({ signal }, calculateUntil(NEVER))).rejects.toMatchObject({ name: 'TimeoutError' })
})

it('lets timers fire after a long calculation without slices', async () => {
  let timer: AbortSignal | undefined
  await asSlice({ signal: NEVER }, () => {
    timer = AbortSignal.timeout(1)
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 30)
  })
  expect(timer?.aborted).toBe(true)
})
