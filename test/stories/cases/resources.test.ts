import { describe, expect, it } from 'vitest'
import { playDrains } from '../drain/case.ts'
import { type DrainStory, MOVE, newPool } from '../drain/story.ts'
import { DNS } from '../draw-test-pod.ts'
import type { App } from '../story.ts'
import type { Joining } from '../world/machine.ts'
import { saying } from './words.ts'

const FOUR_GPUS = { 'nvidia.com/gpu': '4' }
const LARGE_DISK = { 'ephemeral-storage': '50Gi' }
const LARGE_DB: App = { name: 'db', on: ['w-1'], volume: 'ReadWriteOnce', limits: LARGE_DISK }
const TEN_DBS = Array.from({ length: 10 }, (_, at): App => ({ name: `db${at}`, volume: 'ReadWriteOnce' }))

const move = (has: Joining['has'], apps: App[], fields: Partial<DrainStory> = {}) =>
  playDrains({
    nodes: 2,
    gpus: 4,
    apps: [DNS, ...apps],
    network: {},
    added: newPool(2, { has }),
    steps: [{ do: 'drain', asked: { ...MOVE, soak: '10s' } }],
    ...fields,
  })

describe('the next pod of a CronJob', () => {
  it.each([
    [FOUR_GPUS, { gpus: 2 }, /nvidia.com\/gpu: needs 4, at most 2 free/],
    [LARGE_DISK, { rootDiskGiB: 20 }, /ephemeral-storage: needs 50 GiB, at most 1\d(\.\d)? GiB free/],
  ])('with the limits %j leaves a doubt on nodes with %j', async (limits, has, words) => {
    const [end] = await move(has, [], { cronJobs: [{ name: 'nightly', limits }] })

    expect(end).toMatchObject({ doubts: ['selectsOldNodes'], result: { drain: { doubts: [{ why: saying(words) }] } } })
    expect(end.result?.allClear).not.toBe(true)
  })

  it('leaves a doubt if the moved pods take the GPUs that it needs', async () => {
    const model = { name: 'model', on: ['w-1', 'w-1'], limits: { 'nvidia.com/gpu': '1' } }
    const [end] = await move({}, [model], { cronJobs: [{ name: 'nightly', limits: FOUR_GPUS }] })

    expect(end.result?.drain?.doubts).toMatchObject([
      { why: saying(/are full; nvidia.com\/gpu: needs 4, at most 3 free/) },
    ])
  })

  it('is no doubt on nodes that have what it needs', async () => {
    const cronJobs = [{ name: 'nightly', limits: { ...FOUR_GPUS, ...LARGE_DISK } }]

    expect(await move({}, [], { cronJobs })).toMatchObject([{ verdict: 'all-clear' }])
  })
})

describe('a move', () => {
  it.each<[RegExp, Joining['has'], App[]]>([
    [/ephemeral-storage: needs 50 GiB/, { rootDiskGiB: 20 }, [LARGE_DB]],
    [/disks of driver.longhorn.io: needs 1, at most 0 free/, { disks: 4 }, TEN_DBS],
    [/nvidia.com\/gpu: needs 4, at most 2 free/, { gpus: 2 }, [{ name: 'model', limits: FOUR_GPUS }]],
  ])('is refused before its first cordon with %s', async (words, has, apps) => {
    expect(await move(has, apps)).toMatchObject([{ type: 'SettingsRefused', said: saying(words), wereCordoned: [] }])
  })

  it.each<[string, Joining['has'], App[], Partial<DrainStory>?]>([
    ['a root disk that is large enough', {}, [LARGE_DB]],
    ['nodes that attach just enough disks', { disks: 5 }, TEN_DBS],
    ['a login that may not list CSINodes', { disks: 5 }, TEN_DBS, { forbidden: ['csinodes'] }],
    ['two pods that share the GPUs of a node', {}, [{ name: 'model', replicas: 3, limits: { 'nvidia.com/gpu': '2' } }]],
  ])('gets its all-clear with %s', async (_, has, apps, fields) => {
    expect(await move(has, apps, fields)).toMatchObject([{ verdict: 'all-clear' }])
  })

  it('says in its plan that it may not read how many disks a node attaches', async () => {
    const codesOf = async (fields = {}) =>
      (await move({ disks: 5 }, TEN_DBS, fields))[0].plan?.findings.map(({ code }) => code)

    expect(await codesOf({ forbidden: ['csinodes'] })).toContain('diskLimitsUnchecked')
    expect(await codesOf()).not.toContain('diskLimitsUnchecked')
  })
})
