import { afterEach, expect, it, vi } from 'vitest'
import { withRecentReads } from '../../../src/providers/kubernetes/recent-workloads.ts'

const WEB = 'Deployment shop/web'
afterEach(() => vi.useRealTimers())

function cluster(isLarge = true) {
  vi.useFakeTimers({ toFake: ['Date'] })
  const world = { wanted: 1, ready: 0, changePod: (_: string) => undefined }
  const fresh = { workload: async () => ({ ...world }), allWorkloads: async () => [{ ...world }] }
  const pods = { isLarge, lists: 1, onChange: (changePod: unknown) => Object.assign(world, { changePod }) }
  const reads = withRecentReads(fresh as never, pods as never)
  const wanted = async (freshness = 'recent') =>
    Object(await reads.workload(WEB, {} as never, freshness as never)).wanted
  return {
    world,
    pods,
    wanted,
    listed: async () => Object((await reads.allWorkloads({} as never, 'recent'))[0]).wanted,
  }
}

it.each([
  ['a recent read in a large cluster reuses the answer', true, 'recent', 59, 'Deployment shop/api', 1],
  ['it reads again after a minute', true, 'recent', 61, '', 2],
  ['it reads again after a pod of that workload has changed', true, 'recent', 0, WEB, 2],
  ['a fresh read stays fresh', true, 'now', 0, '', 2],
  ['each read in a small cluster is fresh', false, 'recent', 0, '', 2],
])('%s', async (_, isLarge, freshness, seconds, changed, seen) => {
  const { world, wanted } = cluster(isLarge)
  await wanted()
  world.wanted = 2
  world.changePod(changed)
  vi.advanceTimersByTime(seconds * 1000)

  expect(await wanted(freshness)).toBe(seen)
})

it('keeps a workload with all its pods for as long as the watch of pods misses nothing', async () => {
  const { world, pods, wanted } = cluster()
  world.ready = 1
  await wanted()
  world.wanted = 2
  vi.advanceTimersByTime(3_600_000)
  const watched = await wanted()
  pods.lists++

  expect([watched, await wanted()]).toEqual([1, 2])
})

it('keeps no answer that was on its way while a pod changed', async () => {
  const { world, wanted } = cluster()
  const first = wanted()
  world.wanted = 2
  world.changePod(WEB)

  expect([await first, await wanted()]).toEqual([1, 2])
})

it('reuses the list of all workloads for 15 s', async () => {
  const { world, listed } = cluster()
  await listed()
  world.wanted = 2
  const soon = await listed()
  vi.advanceTimersByTime(15_000)

  expect([soon, await listed()]).toEqual([1, 2])
})
