import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { type Lock, nextSign } from '../../../src/core/cluster/lock.ts'
import { watchLock } from '../../../src/local/watch-lock.ts'

const OWNER = { user: 'ci', computer: 'runner-1', change: 'patch 6 nodes' }
const signedAt = (at: string): Lock => ({ holder: 'first', signOfLife: nextSign(OWNER, at) })
const BEHIND = signedAt('1999-01-01T00:00:00.000Z')
const AHEAD = signedAt('2099-01-01T00:00:00.000Z')
const RENEWED = { ...BEHIND, signOfLife: nextSign(OWNER, '1999-01-01T00:00:00.000Z', BEHIND.signOfLife) }

const outageThen = (later: Lock) => (second: number) => {
  if (second > 50 && second <= 200) return null
  return second < 215 ? BEHIND : later
}
function jumpingClock(): Lock {
  vi.setSystemTime(Date.now() + 3_600_000)
  return BEHIND
}
function suspended(second: number): Lock {
  if (second === 10) vi.advanceTimersByTime(100_000)
  return BEHIND
}

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

it.each<[string, Lock, (second: number) => Lock | null, string, number]>([
  ['a dead holder whose clock was behind', BEHIND, () => BEHIND, 'silent', 60],
  ['a dead holder whose clock was ahead', AHEAD, () => AHEAD, 'silent', 60],
  ['a clock of this computer that jumps', BEHIND, jumpingClock, 'silent', 60],
  ['a watcher that was suspended', BEHIND, suspended, 'silent', 170],
  ['a live holder whose clock stands still', BEHIND, (second) => (second < 5 ? BEHIND : RENEWED), 'changed', 5],
  ['a live holder that reboots the only API server', BEHIND, outageThen(RENEWED), 'changed', 215],
  ['a dead holder and an outage', BEHIND, outageThen(BEHIND), 'silent', 260],
  ['an API server that stays away', BEHIND, () => null, 'unknown', 900],
  ['another holder with the same sign', BEHIND, () => ({ ...BEHIND, holder: 'second' }), 'changed', 1],
  ['a holder without signs of life', { holder: 'first' }, () => ({ holder: 'first' }), 'changed', 1],
])('CKS-23 the watch of the lock judges %s', async (_, first, leaseAt, verdict, afterSeconds) => {
  const startMs = performance.now()
  const second = (): number => Math.round((performance.now() - startMs) / 1000)
  const watching = watchLock(first, async () => leaseAt(second()))
  await vi.runAllTimersAsync()
  expect([await watching, second()]).toEqual([verdict, afterSeconds])
})

it('reports each outage of the API server once', async () => {
  const answers = [BEHIND, null, null, BEHIND, null, RENEWED]
  const leftAtOutage: number[] = []
  const watching = watchLock(
    BEHIND,
    async () => answers.shift() ?? null,
    () => leftAtOutage.push(answers.length),
  )
  await vi.runAllTimersAsync()
  expect([await watching, leftAtOutage]).toEqual(['changed', [4, 1]])
})
