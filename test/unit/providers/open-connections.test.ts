import { setImmediate } from 'node:timers/promises'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { type Hold, OpenConnections } from '../../../src/providers/ssh/open-connections.ts'

describe('the open SSH connections', () => {
  afterEach(() => vi.useRealTimers())

  function start(): {
    open: Set<number>
    connections: OpenConnections
    logIn(host: number, mayIdle?: boolean): Promise<Hold>
  } {
    const [open, connections] = [new Set<number>(), new OpenConnections()]
    const logIn = async (host: number, mayIdle?: boolean): Promise<Hold> => {
      open.add(host)
      const connection = { ended: new Promise<void>(() => undefined), close: () => open.delete(host) }
      return (
        await connections.add(
          () => setImmediate(connection),
          () => undefined,
          mayIdle,
        )
      ).hold
    }
    return { open, connections, logIn }
  }

  it('stay at 50, and keep those that are busy or were used last', async () => {
    const { open, connections, logIn } = start()
    const [busy, polled] = [await logIn(0), await logIn(1)]
    busy()
    await expect(
      connections.add(
        () => Promise.reject(new Error('off')),
        () => undefined,
      ),
    ).rejects.toThrow('off')

    for (let host = 2; host < 300; host++) for (const hold of [await logIn(host), polled]) hold()()

    expect([...open]).toEqual([0, 1, ...Array.from({ length: 48 }, (_, index) => 252 + index)])
  })

  it('keep a connection that a command takes just after another login has begun', async () => {
    const { open, logIn } = start()
    const holds = await Promise.all(Array.from({ length: 50 }, (_, host) => logIn(host)))
    for (const hold of holds) hold()()

    await Promise.all([logIn(50), Promise.resolve().then(holds[0])])

    expect([open.has(0), open.has(1)]).toEqual([true, false])
  })

  it('end 30 s after their last command, except those of a person', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
    const { open, logIn } = start()
    const release = (await logIn(0))()
    const ofPerson = await logIn(1, true)
    ofPerson()()

    vi.advanceTimersByTime(60_000)
    expect([...open]).toEqual([0, 1])
    release()
    vi.advanceTimersByTime(30_000)
    expect([...open]).toEqual([1])
  })
})
