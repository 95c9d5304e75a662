import { describe, expect, it } from 'vitest'
import { paceOf, QuietTimes } from '../../../src/providers/azure/pace.ts'
import { RateLimit } from '../../../src/providers/azure/rate-limit.ts'
import { signal } from '../machines-contract.ts'

describe('the request rate limit for Azure', () => {
  it('allows a burst of requests, then a fixed number per second', async () => {
    const limit = new RateLimit(5, 50)
    const started = performance.now()
    const order: number[] = []

    await Promise.all(Array.from({ length: 15 }, (_, at) => limit.turn(signal()).then(() => order.push(at))))

    expect(performance.now() - started).toBeGreaterThan(150)
    expect(order.slice(0, 5)).toEqual([0, 1, 2, 3, 4])
  })

  it('ends the wait of a request when the caller aborts it', async () => {
    const limit = new RateLimit(1, 0.01)
    await limit.turn(signal())
    const reason = new Error('no longer wanted')
    const caller = new AbortController()
    const turn = limit.turn(caller.signal)
    caller.abort(reason)

    await expect(turn).rejects.toBe(reason)
  })

  it('is shared by all clusters of a subscription', () => {
    expect(paceOf('https://a', 'S-1', 20)).toBe(paceOf('https://a', 's-1', 20))
    expect(paceOf('https://a', 's-2', 20)).not.toBe(paceOf('https://a', 's-1', 20))
  })

  it('blocks a throttled kind of call for the Retry-After time, at most two minutes', () => {
    const quiet = new QuietTimes()
    quiet.begin('start', 1200)

    expect(() => quiet.mustBeOver('start', 'start w-1')).toThrow(
      expect.objectContaining({ kind: 'throttled', retryAfterSeconds: 120 }),
    )
    expect(() => quiet.mustBeOver('getVm', 'VM w-1')).not.toThrow()
  })

  it('B26 does not shorten the wait if a later response has a shorter Retry-After time', () => {
    const quiet = new QuietTimes()
    quiet.begin('start', 60)
    quiet.begin('start', 1)

    expect(() => quiet.mustBeOver('start', 'start w-1')).toThrow(
      expect.objectContaining({ kind: 'throttled', retryAfterSeconds: 60 }),
    )
  })
})
