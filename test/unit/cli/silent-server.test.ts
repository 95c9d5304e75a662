import { afterEach, expect, it, vi } from 'vitest'
import { followToEnd } from '../../../src/cli/session/follow-rollout.ts'
import { NoderollError } from '../../../src/client/noderoll-error.ts'

afterEach(() => vi.useRealTimers())

it.each([
  ['gives up after a minute without an answer', ['silent', 'silent'], 1],
  ['goes on if the server answers now and then', ['silent', 'answer', 'silent'], 0],
])('a command with its own server %s', async (_, polls, calls) => {
  vi.useFakeTimers({ toFake: ['performance'] })
  const [view, giveUp] = [{ request: vi.fn(), note: vi.fn(), close: vi.fn() }, vi.fn()]
  const ends = new EventTarget()
  giveUp.mockImplementation(() => ends.dispatchEvent(new Event('end')))
  const progress = async () => {
    vi.advanceTimersByTime(61_000)
    const poll = polls.shift()
    if (poll === 'silent') throw new NoderollError('unreachable', 'Temporal did not respond')
    if (poll === undefined) ends.dispatchEvent(new Event('end'))
    throw new NoderollError('serverError', 'the query has failed')
  }
  const result = () => new Promise((end) => ends.addEventListener('end', () => end(null)))

  await followToEnd({ progress, result } as never, {} as never, view as never, {}, giveUp)

  expect(giveUp).toHaveBeenCalledTimes(calls)
})
