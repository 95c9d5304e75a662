import { EventEmitter } from 'node:events'
import { MockActivityEnvironment } from '@temporalio/testing'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { attempting } from '../../src/activities/run/attempt.ts'
import { type Seen, timeLimit, type Waiting, waitFor } from '../../src/activities/run/wait.ts'

/** Runs `waitFor` inside an activity, as the steps of a rollout do. */
async function wait<T>(waiting: Pick<Waiting<T>, 'look' | 'watch' | 'leastSeconds'>): Promise<T> {
  const all = { slowestSeconds: 60, limit: null, ...waiting }
  return (await new MockActivityEnvironment().run(() =>
    attempting('w-1', (attempt) => waitFor(attempt, all), { seconds: 600 }),
  )) as T
}

describe('waiting for a condition', () => {
  it('starts no watch if the first check succeeds', async () => {
    let watches = 0

    const seen = await wait({
      look: async () => ({ done: 'there' }),
      watch: () => {
        watches++
        return []
      },
    })

    expect(seen).toBe('there')
    expect(watches).toBe(0)
  })

  it('detects a change between the first check and the start of the watch', async () => {
    let world = 'before'
    let closed = 0

    const seen = await wait({
      look: async (): Promise<Seen<string>> => (world === 'after' ? { done: world } : { why: [world] }),
      watch: (wake) => {
        world = 'after'
        // Like a real watch, wake the caller once when the connection is established.
        setImmediate(wake)
        return [{ close: () => closed++ }]
      },
    })

    expect(seen).toBe('after')
    expect(closed).toBe(1)
  })

  it.each([
    { does: 'checks once more', seen: {}, reason: 'begun at 1001 ms' },
    { does: 'repeats no failed request', seen: { isError: true as const }, reason: 'begun at 999 ms' },
  ])('$does if the time limit ends during a check', async ({ seen, reason }) => {
    let nowMs = 999
    const look = async () => {
      const why = [`begun at ${nowMs} ms`]
      nowMs += 2
      return { ...seen, why }
    }
    const limit = timeLimit(1, 'verify.timeout', 'VerifyFailed', 'the node did not pass')

    const ended = new MockActivityEnvironment().run(() =>
      attempting('w-1', (attempt) => waitFor({ ...attempt, sinceScheduledMs: () => nowMs }, { look, limit }), {
        seconds: 600,
      }),
    )

    await expect(ended).rejects.toThrow(reason)
  })

  it('detects a change after 1 second within 2 seconds, with fewer than 70 checks', async () => {
    const looks: number[] = []
    const beganAt = performance.now()

    const seen = await wait({
      look: async (): Promise<Seen<number>> => {
        const now = performance.now() - beganAt
        looks.push(now)
        return now < 1_000 ? { why: ['not yet'] } : { done: now }
      },
    })

    expect(seen).toBeLessThan(2_000)
    expect(looks.length).toBeLessThan(70)
  })

  it('CKS-12 limits expensive checks during many events, but checks immediately after a quiet period', async () => {
    const events = new EventEmitter()
    const looks: number[] = []
    let toldAt = Number.POSITIVE_INFINITY
    const ofOthers = setInterval(() => events.emit('node'), 20)
    onTestFinished(() => clearInterval(ofOthers))

    await wait({
      leastSeconds: 0.5,
      look: async (): Promise<Seen<true>> => {
        const now = performance.now()
        looks.push(now)
        if (now > toldAt) return { done: true }
        if (looks.length === 5) {
          clearInterval(ofOthers)
          setTimeout(() => {
            toldAt = performance.now()
            events.emit('node')
          }, 700)
        }
        return { why: ['not yet'] }
      },
      watch: (wake) => {
        events.on('node', wake)
        return [{ close: () => events.off('node', wake) }]
      },
    })

    const pauses = looks.slice(1, 5).map((at, index) => at - (looks[index] ?? 0))
    expect(Math.min(...pauses)).toBeGreaterThanOrEqual(490)
    expect(looks.length).toBe(6)
    expect((looks.at(-1) ?? 0) - toldAt).toBeLessThan(450)
  })

  it('CKS-12 pauses after a slow check for as long as the check took, despite new events', async () => {
    const events = new EventEmitter()
    const ofOthers = setInterval(() => events.emit('node'), 20)
    onTestFinished(() => clearInterval(ofOthers))
    const pauses: number[] = []
    let endedAt = Number.NEGATIVE_INFINITY

    await wait({
      leastSeconds: 0.1,
      look: async (): Promise<Seen<true>> => {
        pauses.push(performance.now() - endedAt)
        await new Promise((resolve) => setTimeout(resolve, 400))
        endedAt = performance.now()
        return pauses.length < 4 ? { why: ['not yet'] } : { done: true }
      },
      watch: (wake) => {
        events.on('node', wake)
        return [{ close: () => events.off('node', wake) }]
      },
    })

    expect(Math.min(...pauses)).toBeGreaterThanOrEqual(390)
  })

  it('checks frequently again after a change was sent, even if the step had already waited', async () => {
    vi.useFakeTimers({ toFake: ['performance', 'setInterval', 'clearInterval'] })
    onTestFinished(() => void vi.useRealTimers())
    let hasSent = false
    const looks: number[] = []

    await wait({
      look: async (): Promise<Seen<true>> => {
        if (!hasSent) {
          vi.advanceTimersByTime(200_000)
          hasSent = true
          return { why: ['sent'], atOnce: true }
        }
        looks.push(Date.now())
        return looks.length < 3 ? { why: ['under way'] } : { done: true }
      },
    })

    const pauses = looks.slice(1).map((at, index) => at - (looks[index] ?? 0))
    // After sending a change, `waitFor` must use short pauses again. Otherwise, each pause would be at least 10 s.
    expect(Math.min(...pauses)).toBeLessThan(9_900)
  })
})
