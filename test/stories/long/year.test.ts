import { describe, expect, it } from 'vitest'
import { playYear } from '../year/play-year.ts'
import type { Step } from '../year/step.ts'

const SMALL = ['small', 'small', 'small']
const TWO_SIZES = ['small', 'small', 'medium', 'medium']
const INIT: Step = { do: 'init' }

const listed = (offering: string, ...machines: string[]) => ({ type: 'worker', select: { machines }, offering })
const spec = (pools: object, more: object = {}): Step => ({ do: 'spec', fields: { pools, ...more } })
const one = (offering: string, more?: object) => spec({ worker: { offering } }, more)
const two = (first: string, second: string, more?: object) =>
  spec({ a: listed(first, 'w-1', 'w-2'), b: listed(second, 'w-3', 'w-4') }, more)
const byHand = (size: string, ...nodes: string[]) => nodes.map((node): Step => ({ do: 'resize by hand', node, size }))
const [UNDO, AS_STORED] = [spec({}, { undo: true }), spec({})]

async function endOf(sizes: string[], ...steps: Step[]) {
  const all = await playYear({ sizes, steps })
  expect(all.slice(0, -1).filter(({ type }) => !['', 'done', 'stored'].includes(type))).toEqual([])
  return all.at(-1)
}

const done = (sizes: string) => ({ type: 'done', sizes })
const refused = (words: string) => ({ type: 'SettingsRefused', stopped: [], said: expect.stringContaining(words) })

describe('a reboot or a patch', () => {
  it.each<[string, Step[], string]>([
    ['size', [spec({ worker: {} }, { reboot: true }), ...byHand('large', 'w-1'), AS_STORED], 'large small small'],
    ['pool', [spec({ a: listed('small', 'w-1') }, { reboot: true }), one('large')], 'large large large'],
    [
      'selector',
      [spec({ worker: listed('large', 'w-1') }), { do: 'patch' }, spec({ worker: { offering: 'huge' } })],
      'huge small small',
    ],
    [
      'selector of its spec',
      [one('large'), spec({ worker: { select: { machines: ['w-1'] } } }, { reboot: true }), one('huge')],
      'huge huge huge',
    ],
  ])('CKS-03 stores no %s that a resize obeys', async (_, steps, sizes) => {
    expect(await endOf(SMALL, ...steps)).toMatchObject(done(sizes))
  })

  it('CKS-03 is like a resize: what that only sees is no wish', async () => {
    const steps = [spec({ worker: {} }), ...byHand('large', 'w-1'), AS_STORED]

    expect(await endOf(SMALL, ...steps)).toMatchObject(done('large small small'))
  })

  it('continues after a resize with other pools', async () => {
    const first: Step = { do: 'reboot hosts', fields: { limit: 1 } }
    const resize = spec({ a: listed('large', 'w-3') })

    expect(await endOf(SMALL, first, resize, { do: 'reboot hosts' })).toMatchObject({ stopped: ['w-2', 'w-3'] })
  })
})

describe('an undo', () => {
  it.each<[string, string[], Step[], string]>([
    [
      'a size that was set by hand',
      SMALL,
      [one('small'), ...byHand('large', 'w-1', 'w-2', 'w-3'), one('huge')],
      'large large large',
    ],
    [
      'no pool that has grown by hand',
      TWO_SIZES,
      [two('small', 'medium'), ...byHand('huge', 'w-3', 'w-4'), two('large', 'huge')],
      'small small huge huge',
    ],
    [
      'only a machine that has moved to the larger pool',
      TWO_SIZES,
      [two('small', 'large'), spec({ a: listed('small', 'w-1'), b: listed('large', 'w-2', 'w-3', 'w-4') })],
      'small small large large',
    ],
    ['two sizes of one pool', TWO_SIZES, [one('large')], 'small small medium medium'],
    [
      'no skipped machine',
      SMALL,
      [one('large', { skipNodes: ['w-1'] }), ...byHand('large', 'w-1')],
      'large small small',
    ],
    [
      'a skipped machine that has followed later',
      SMALL,
      [one('large', { skipNodes: ['w-1'] }), one('large')],
      'small small small',
    ],
    [
      'the sizes from before a corrected change',
      TWO_SIZES,
      [one('large', { limit: 3 }), one('huge')],
      'small small medium medium',
    ],
    [
      'what other tools have applied',
      TWO_SIZES,
      [one('large', { rollout: false }), ...byHand('large', 'w-1', 'w-3')],
      'small small medium medium',
    ],
    [
      'a machine that has changed pools during its change',
      SMALL,
      [one('huge', { limit: 1 }), spec({ worker: { offering: 'large' }, old: listed('medium', 'w-1') })],
      'small small small',
    ],
    [
      'a pool whose open change the last request has finished',
      TWO_SIZES,
      [two('large', 'medium', { limit: 1 }), two('large', 'huge')],
      'small small medium medium',
    ],
    ['the pool of an older record', SMALL, [one('large'), { do: 'forget', field: 'earlier' }], 'small small small'],
  ])('restores %s, and the next rollout keeps that', async (_, sizes, steps, wanted) => {
    const all = await playYear({ sizes, steps: [...steps, UNDO, AS_STORED] })

    expect(all.slice(-2)).toMatchObject([done(wanted), { ...done(wanted), stopped: [] }])
  })

  it.each<[string, Step[], string]>([
    ['was resized by hand', byHand('huge', 'w-2'), 'large huge large'],
    ['has joined with a larger size', [{ do: 'add', node: 'w-4', size: 'huge' }], 'large large large huge'],
    ['has joined with the old size', [{ do: 'add', node: 'w-4', size: 'small' }], 'small small small small'],
  ])('after a rollout of one machine that %s gives the sizes back that this took', async (_, steps, sizes) => {
    expect(await endOf(SMALL, one('large'), ...steps, one('large'), UNDO)).toMatchObject(done(sizes))
  })

  it('says that a spec with one size would repeat the change', async () => {
    const end = await endOf(TWO_SIZES, one('large'), one('large', { undo: true }))

    expect(end?.said).toContain('give each size its own pool')
  })

  it.each<[string, Step[], string]>([
    ['an older record lacks the sizes', [{ do: 'forget', field: 'earlier' }], 'would restore no machine'],
    [
      'a machine is in no pool',
      [spec({ worker: listed('large', 'w-1', 'w-2', 'w-4') })],
      'w-3 (offering large → medium)',
    ],
  ])('is refused if %s', async (_, steps, words) => {
    expect(await endOf(TWO_SIZES, one('large'), ...steps, UNDO)).toMatchObject(refused(words))
  })
})

describe('the pool worker', () => {
  const DB = { worker: { offering: 'small' }, db: listed('large', 'w-2') }

  it('CKS-00 takes all other nodes', async () => {
    expect(await endOf(SMALL, spec(DB))).toMatchObject(done('small large small'))
  })

  it('does not shrink a machine that has left its list with a new name', async () => {
    const end = await endOf(SMALL, spec(DB), { do: 'rename', node: 'w-2', to: 'w-4' }, spec(DB))

    expect(end).toMatchObject(refused('no node runs on w-2, and pool worker would resize w-4 (large)'))
  })

  it.each([{ machines: ['w2'] }, { labels: { role: 'bd' } }])('shrinks no node that %j may mean', async (select) => {
    const end = await endOf(['large', 'large', 'large'], spec({ ...DB, db: { ...DB.db, select } }))

    expect(end).toMatchObject(refused('pool worker would resize w-1 (large)'))
  })

  it('takes an empty pool with labels once that is stored', async () => {
    const pools = { worker: { offering: 'medium' }, gpu: { ...DB.db, select: { labels: { role: 'gpu' } } } }

    expect(await endOf(SMALL, spec(pools, { rollout: false }), spec(pools))).toMatchObject(done('medium medium medium'))
  })

  it('warns of a new node with the size of another pool', async () => {
    const end = await endOf(SMALL, spec(DB), { do: 'add', node: 'w-4', size: 'large' }, spec(DB))

    expect(end?.said).toContain('pool worker resizes w-4 (large), which has the size of pool db')
  })

  it('hides no mistyped list', async () => {
    expect(await endOf(SMALL, spec({ ...DB, db: listed('large', 'w2') }))).toMatchObject(
      refused('no node has the machines w2'),
    )
  })

  it('is refused while earlier pools have all its nodes, until the spec removes them', async () => {
    const steps = [two('small', 'medium'), one('large'), one('large', { removePools: ['a', 'b'] })]

    const [, , ...ends] = await playYear({ sizes: TWO_SIZES, steps })

    expect(ends).toMatchObject([refused('add removePools: [a, b]'), done('large large large large')])
  })
})

describe('a list of machines', () => {
  const gone = (...nodes: string[]) => nodes.map((node): Step => ({ do: 'remove', node }))

  it('is refused if it matches none, and nodes are in no pool', async () => {
    const steps = [{ do: 'add', node: 'w-5', size: 'small' } as const, ...gone('w-1', 'w-2'), two('large', 'medium')]

    expect(await endOf(TWO_SIZES, ...steps)).toMatchObject(refused('no node has the machines w-1,w-2'))
  })

  it('blocks nothing after its machines have left', async () => {
    expect(await endOf(TWO_SIZES, ...gone('w-1', 'w-2'), two('small', 'large'))).toMatchObject(done('large large'))
  })

  it('can do without a skipped dead node, because other pools take its pods', async () => {
    const reboot = two('small', 'medium', { reboot: true, skipNodes: ['w-4'] })

    expect(await endOf(TWO_SIZES, { do: 'kill', node: 'w-4' }, reboot)).toMatchObject({
      stopped: ['w-1', 'w-2', 'w-3'],
    })
  })
})

describe('init', () => {
  it('gives a machine that has grown by hand a pool of its own', async () => {
    const steps = [INIT, { do: 'resize', from: 'small', to: 'medium' } as const, ...byHand('huge', 'w-2'), INIT]

    const end = await endOf(SMALL, ...steps, { do: 'resize', from: 'medium', to: 'large' })

    expect(end).toMatchObject(done('large huge large'))
  })

  it('continues an unfinished resize', async () => {
    expect(await endOf(SMALL, one('large', { limit: 1 }), INIT, { do: 'run' })).toMatchObject(done('large large large'))
  })

  it('lets each pool change a tenth of all worker nodes at a time', async () => {
    const sizes = [...Array(16).fill('small'), ...Array(11).fill('medium'), ...Array(3).fill('large')]

    expect((await endOf(sizes, INIT))?.spec?.pools).toMatchObject({
      worker: { offering: 'small', maxUnavailable: 3 },
      'worker-pool-1': { offering: 'large', maxUnavailable: '10%' },
      'worker-pool-2': { offering: 'medium', maxUnavailable: 3 },
    })
  })
})
