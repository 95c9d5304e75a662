import { describe, expect, it } from 'vitest'
import {
  isSilentSince,
  type Lock,
  type LockOwner,
  nextSign,
  type SignOfLife,
  sayLastSign,
  sayOwner,
  sayTakeover,
  takeoverFrom,
  withTakeover,
} from '../../../src/core/cluster/lock.ts'

const AT = '2026-03-01T12:00:00.000Z'
const LATER = '2026-03-01T12:00:05.000Z'
const OWNER: LockOwner = { user: 'ops', computer: 'laptop', change: 'reboot' }
const holderOf = (run: number): string => `server/default/rollout/run-${run}`
const SIGN: SignOfLife = { ...OWNER, at: AT, count: 1, silentAfterSeconds: 60 }
const HELD: Lock = { holder: holderOf(1), signOfLife: SIGN }
const SHARED: Lock = { holder: holderOf(1) }

describe('the holder of the lock', () => {
  it.each<[string, Lock | null, Lock, boolean]>([
    ['its process was killed', HELD, HELD, true],
    ['it has renewed the Lease', HELD, { ...HELD, signOfLife: { ...SIGN, at: LATER, count: 2 } }, false],
    ['its clock stands still', HELD, { ...HELD, signOfLife: { ...SIGN, count: 2 } }, false],
    ['a restart has begun the count again', HELD, { ...HELD, signOfLife: { ...SIGN, at: LATER } }, false],
    ['another rollout has got the lock', HELD, { ...HELD, holder: holderOf(2) }, false],
    ['it runs on shared workers', SHARED, SHARED, false],
    ['it has given its first sign', SHARED, HELD, false],
    ['it has moved to shared workers', HELD, SHARED, false],
    ['it has released the lock', HELD, { holder: null }, false],
    ['noderoll has read the Lease only once', null, HELD, false],
  ])('is silent or not if %s', (_, earlier, now, isSilent) => {
    expect(isSilentSince(earlier, now)).toBe(isSilent)
  })

  it('counts its signs of life', () => {
    expect([nextSign(OWNER, AT), nextSign(OWNER, AT, SIGN)]).toEqual([SIGN, { ...SIGN, count: 2 }])
  })

  it.each([
    [-6, 'future'],
    [-5, '(0 s'],
    [119, '(119 s'],
    [120, '(2 min'],
    [7_199, '(119 min'],
    [7_200, '(2 h'],
  ])('shows a sign from %i s ago with "%s"', (seconds, age) => {
    expect(sayLastSign(SIGN, Date.parse(AT) + seconds * 1000)).toContain(age)
  })
})

describe('a rollout that wakes up without its lock', () => {
  it.each([
    [0, false],
    [1, true],
    [20, true],
    [21, false],
  ])('after %i takeovers, learns who took it: %s', (count, isKnown) => {
    let lock = HELD
    for (let run = 1; run <= count; run++)
      lock = { holder: holderOf(run + 1), takeovers: withTakeover(lock, OWNER, AT) }

    expect(takeoverFrom(holderOf(1), lock)).toEqual(isKnown ? { ...OWNER, from: holderOf(1), at: AT } : undefined)
  })

  it('names the user, the computer, and the change if it is known', () => {
    expect(sayTakeover({ ...OWNER, from: holderOf(1), at: AT })).toMatch(/ops.*laptop.*reboot.*12:00/)
    expect(sayOwner({ ...OWNER, change: '' })).toMatch(/laptop$/)
  })
})
