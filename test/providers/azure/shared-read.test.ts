import { expect, it } from 'vitest'
import { RateLimit } from '../../../src/providers/azure/rate-limit.ts'
import { SharedRead } from '../../../src/providers/azure/shared-read.ts'
import { waitUntil } from '../../support/wait.ts'
import { signal } from '../machines-contract.ts'

const unlimited = () => new RateLimit(1_000, 1_000)

it('B26 shares one read between callers, but never returns a read that began before the call', async () => {
  const answers: ((value: number) => void)[] = []
  const shared = new SharedRead(() => new Promise<number>((resolve) => answers.push(resolve)), unlimited())

  const first = shared.get(signal())
  await waitUntil(() => answers.length === 1, { for: 'the first read' })
  const others = [shared.get(signal()), shared.get(signal())]
  answers[0]?.(1)
  expect(await first).toBe(1)
  await waitUntil(() => answers.length === 2, { for: 'the second read' })
  answers[1]?.(2)

  expect(await Promise.all(others)).toEqual([2, 2])
})

it('B26 reads again after an error, and continues a read if one of its callers aborts', async () => {
  let reads = 0
  const shared = new SharedRead(async () => {
    reads += 1
    if (reads === 1) throw new Error('throttled')
    return reads
  }, unlimited())
  const cancelled = new AbortController()

  await expect(shared.get(signal())).rejects.toThrow('throttled')
  const one = shared.get(cancelled.signal)
  const other = shared.get(signal())
  cancelled.abort(new Error('cancelled'))

  await expect(one).rejects.toThrow('cancelled')
  expect(await other).toBe(2)
})
