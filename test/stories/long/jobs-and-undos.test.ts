import { describe, expect, it } from 'vitest'
import { PATCHED } from '../sizes.ts'
import { playYear } from '../year/play-year.ts'
import type { Step, Year } from '../year/step.ts'

const SMALL = ['small', 'small', 'small']
const MIXED = [...SMALL, 'medium', 'medium']

const listed = (offering: string, ...machines: string[]) => ({ type: 'worker', select: { machines }, offering })
const spec = (pools: object, more: object = {}) => ({ do: 'spec', fields: { pools, ...more } }) as const
const one = (offering: string, more?: object) => spec({ worker: { offering } }, more)
const LISTS = { a: listed('small', 'w-1', 'w-2', 'w-3'), b: listed('large', 'w-4', 'w-5') }
const STAGED = { do: 'patch', fields: { pools: { worker: { stages: [{ nodes: 1 }, { approval: true }] } } } } as const
const ONLY_WORKERS: Step = { do: 'patch', fields: { only: ['worker'] } }
const [UNDO, AS_STORED] = [spec({}, { undo: true }), spec({})]

async function endOf(sizes: string[], steps: Step[], more: Partial<Year> = {}) {
  const end = (await playYear({ sizes, steps, ...more })).at(-1)
  return { ...end, patched: Object.values(end?.machines ?? {}).filter(({ isPatched }) => isPatched).length }
}

describe('a patch', () => {
  describe.each<[string, Step[]]>([
    ['a resize with lists', [spec(LISTS)]],
    ['a resize with a list for worker', [spec({ worker: LISTS.a, b: LISTS.b })]],
    ['a resize with the spec from init', [{ do: 'init' }, { do: 'resize', from: 'medium', to: 'large' }]],
    ['the trial of a resize', [spec(LISTS, { limit: 1 })]],
    ['a reboot with lists', [spec(LISTS, { reboot: true })]],
    ['the trial of a reboot', [spec(LISTS, { reboot: true, limit: 1 })]],
    ['the trial of a patch in a pool of VMs', [spec(LISTS), { do: 'patch', fields: { only: ['a'], limit: 1 } }]],
  ])('after %s', (_, before) => {
    it('asks for the approval of its pool worker after one host', async () => {
      expect(await endOf(MIXED, [...before, STAGED])).toMatchObject({ type: 'done', approvals: [1], patched: 5 })
    })

    it('takes all worker hosts with --pool worker', async () => {
      expect(await endOf(MIXED, [...before, ONLY_WORKERS])).toMatchObject({ type: 'done', patched: 5 })
    })
  })

  it.each([STAGED, ONLY_WORKERS])('is refused while an unproven resize has its hosts: %j', async (patch) => {
    const cancelled: Step = { ...spec(LISTS), do: 'cancel', node: 'w-4' }

    const [, , refused, , again] = await playYear({ sizes: MIXED, steps: [cancelled, patch, spec(LISTS), patch] })

    expect(refused).toMatchObject({ type: 'SettingsRefused', said: expect.stringContaining('finish it first') })
    expect(Object.values(refused?.machines ?? {}).filter(({ isPatched }) => isPatched)).toEqual([])
    expect(Object.values(again?.machines ?? {}).filter(({ isPatched }) => isPatched)).toHaveLength(5)
  })

  it('can still take a pool of the resize with --pool', async () => {
    const patch: Step = { do: 'patch', fields: { only: ['b'] } }

    expect(await endOf(MIXED, [spec(LISTS), patch])).toMatchObject({ type: 'done', patched: 2 })
  })

  it('leaves the list of a pool worker of VMs as it is', async () => {
    const steps: Step[] = [spec({ worker: LISTS.b }), STAGED, spec({}, { reboot: true })]

    expect(await endOf(MIXED, steps)).toMatchObject({ type: 'done', stopped: { length: 2 } })
  })

  it('keeps the pools of its own spec, also with the name of a pool of the resize', async () => {
    const patch: Step = {
      do: 'patch',
      fields: { pools: { b: { type: 'worker', select: { machines: ['w-1'] } } }, only: ['b'] },
    }

    expect((await playYear({ sizes: MIXED, steps: [spec(LISTS), patch, UNDO] })).slice(2)).toMatchObject([
      {
        type: 'done',
        machines: { 'w-1': { isPatched: true }, 'w-2': { isPatched: false }, 'w-4': { isPatched: false } },
      },
      { type: 'done', sizes: 'small small small medium medium' },
    ])
  })

  it('leaves the pools of a resize, its trial and its way back as they are', async () => {
    const steps = [spec(LISTS, { limit: 1 }), { do: 'patch' } as const, AS_STORED, { do: 'patch' } as const, UNDO]

    const ends = (await playYear({ sizes: MIXED, steps })).map(({ sizes }) => sizes)

    expect([ends[3], ends[5]]).toEqual(['small small small large large', 'small small small medium medium'])
  })

  it('gives the next reboot of VMs no node that is in no pool', async () => {
    const steps: Step[] = [spec(LISTS), { do: 'patch' }, { do: 'add', node: 'w-6', size: 'huge' }]

    const { type, stopped } = await endOf(MIXED, [...steps, spec(LISTS, { reboot: true })])

    expect([type, stopped?.toSorted()]).toEqual(['done', ['w-1', 'w-2', 'w-3', 'w-4', 'w-5']])
  })
})

it('asks for the approval of a reboot over SSH after the trial of a reboot of VMs', async () => {
  const steps: Step[] = [spec(LISTS, { reboot: true, limit: 4 }), { ...STAGED, do: 'reboot hosts' }]

  expect(await endOf(MIXED, steps)).toMatchObject({ type: 'done', approvals: [1] })
})

describe('a patch that has broken a database', () => {
  const apps = [{ name: 'db', kind: 'StatefulSet', on: ['w-2'], volume: 'ReadWriteOnce' }] as const
  const bad = { app: 'db', symptom: 'crash', size: PATCHED } as const
  const afterIt = async (...steps: Step[]) =>
    (await playYear({ sizes: MIXED, apps, bad, steps: [spec(LISTS), { do: 'patch' }, ...steps] })).slice(2)
  const FAILED = { type: 'WorkloadsUnhealthy' }
  const RESIZE = spec({ ...LISTS, a: { ...LISTS.a, offering: 'huge' } })

  it.each([RESIZE, UNDO, spec(LISTS, { reboot: true })])('refuses a job on the VMs: %j', async (job) => {
    const refused = {
      type: 'SettingsRefused',
      stopped: [],
      said: expect.stringMatching(/has failed.*acceptFailure/s),
    }

    expect(await afterIt(job)).toMatchObject([FAILED, refused])
  })

  it('lets the user reboot a named VM', async () => {
    expect(await afterIt(spec(LISTS, { reboot: true, nodes: ['w-5'] }))).toMatchObject([FAILED, { stopped: ['w-5'] }])
  })

  it('is not cleared by a standing exclusion, if the retry skips the hosts that could take the pod', async () => {
    const fields = { task: { name: 'patch', exclude: ['nvidia-*'] }, skipNodes: ['w-2', 'w-3', 'w-4', 'w-5'] }

    expect(await afterIt({ do: 'patch', fields })).toMatchObject([
      FAILED,
      { ...FAILED, said: expect.stringContaining('nothing shows a repair') },
    ])
  })

  it('ends with the way back and an exclusion, although no pod has tried the host', async () => {
    const retry: Step = { do: 'patch', fields: { task: { name: 'patch', exclude: ['*'] } } }

    expect(await afterIt({ do: 'repair' }, retry, RESIZE)).toMatchObject([
      FAILED,
      {},
      { type: 'done' },
      { type: 'done' },
    ])
  })
})

it('ends the trial of a larger disk with an undo, so that no other disk grows', async () => {
  const larger = { worker: { rootDiskGiB: 200 } }
  const steps = [spec(larger, { limit: 1 }), spec(larger, { undo: true }), one('medium')]

  expect((await playYear({ sizes: SMALL, steps })).slice(2)).toMatchObject([
    { type: 'done', said: expect.stringContaining('root disks cannot shrink') },
    { type: 'done', sizes: 'medium medium medium', disks: '200 64 64' },
  ])
})

describe('the undo of a resize', () => {
  const JOINS: Step = { do: 'add', node: 'w-4', size: 'small' }
  const REVERTS = { do: 'resize by hand', node: 'w-2', size: 'small' } as const
  const both = spec({ a: listed('huge', 'w-1', 'w-2', 'w-3'), b: LISTS.b })

  it.each<[string, string[], Step[], string]>([
    ['a new node', SMALL, [one('large'), JOINS, one('large')], 'small small small small'],
    ['a reverted node', SMALL, [one('large'), REVERTS, AS_STORED], 'small small small'],
    ['two nodes in turn', SMALL, [one('large'), JOINS, AS_STORED, REVERTS, AS_STORED], 'small small small small'],
    ['a node of one of its pools', MIXED, [both, REVERTS, both], 'small small small medium medium'],
  ])('still restores all machines after %s has caught up', async (_, sizes, steps, wanted) => {
    const ends = await playYear({ sizes, steps: [...steps, UNDO, UNDO, AS_STORED] })

    expect(ends.slice(-3)).toMatchObject(Array(3).fill({ type: 'done', sizes: wanted }))
  })

  it('leaves its machines if only a node of another pool has caught up since', async () => {
    const grown: Step = { do: 'resize by hand', node: 'w-2', size: 'huge' }

    expect(await endOf(MIXED, [spec(LISTS), grown, spec(LISTS), UNDO])).toMatchObject({
      sizes: 'small huge small large large',
    })
  })

  it('leaves a machine that a person has resized before the change reached it', async () => {
    const apps = [{ name: 'agent', kind: 'DaemonSet' } as const]
    const bad = { app: 'agent', symptom: 'crash', size: 'large' } as const
    const grown: Step = { do: 'resize by hand', node: 'w-3', size: 'medium' }

    expect(
      await endOf(SMALL, [one('large', { rollout: false }), one('large'), grown, UNDO], { apps, bad }),
    ).toMatchObject({ type: 'done', sizes: 'small small medium' })
  })

  it('ends a failed change, although a person has resized the machine on which it failed', async () => {
    const apps = [{ name: 'agent', kind: 'DaemonSet' } as const]
    const bad = { app: 'agent', symptom: 'crash', size: 'large' } as const
    const grown: Step = { do: 'resize by hand', node: 'w-1', size: 'medium' }

    const ends = await playYear({ sizes: SMALL, apps, bad, steps: [one('large'), grown, UNDO, { do: 'patch' }] })

    expect(ends.slice(-2)).toMatchObject(Array(2).fill({ type: 'done', sizes: 'medium small small' }))
  })

  it('leaves its other pools while it takes back the open change of a late node', async () => {
    const trial = spec({ a: listed('huge', 'w-1', 'w-2', 'w-3'), b: LISTS.b }, { limit: 1 })

    const end = await endOf(MIXED, [both, REVERTS, { ...REVERTS, node: 'w-3' }, trial, UNDO, UNDO])

    expect(end).toMatchObject({ type: 'done', sizes: 'huge small small large large' })
  })

  it.each<[string, Step[]]>([
    ['by itself', [one('large', { onFailure: 'undo' })]],
    ['by hand', [one('large'), UNDO]],
  ])('takes back only a node that fails when it catches up, %s', async (_, steps) => {
    const apps = [{ name: 'agent', kind: 'DaemonSet' } as const]
    const bad = { app: 'agent', symptom: 'crash', on: 'w-4', size: 'large' } as const

    expect(await endOf(SMALL, [one('large'), JOINS, ...steps], { apps, bad })).toMatchObject({
      sizes: 'large large large small',
    })
  })
})
