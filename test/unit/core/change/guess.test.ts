import { describe, expect, it } from 'vitest'
import { guessedChange, withGuessContained, withWaysBack } from '../../../../src/core/change/guess.ts'
import { type Change, newChange } from '../../../../src/core/model/change.ts'
import type { PoolSettings } from '../../../../src/core/model/pool.ts'
import { aRecord, aWorker, inGroup, LARGE, someSettings } from '../../../support/builders.ts'
import { Attempts, FAILURE, HOLDER } from './attempts.ts'
import {
  type Fields,
  failed,
  INSTANCE,
  MARKED,
  nodes,
  OLD,
  open,
  RESIZE,
  type State,
  staged,
  W1,
  W2,
  W3,
  WEB,
} from './changes.ts'

const [OPENED, STORED] = ['2026-01-01T00:00:00.000Z', '2026-01-01T00:00:01.000Z']
const sized = (offering: string) => someSettings({ offerings: [offering] })
const [SMALL, HUGE] = [sized('small'), sized('huge')]
const TO_HUGE = { pools: { worker: { offering: 'huge' } } }

/** A pool whose last change went from `small` to `to`. With `stored`, version 0.4.0 has written an open change. */
function upgraded(offerings: string, to: PoolSettings, stored?: Partial<Change>): Attempts {
  const members = offerings.split(' ').map((offering, at) => aWorker(`w-${at + 1}`, { machine: { offering } }))
  const settings = { from: SMALL, to }
  const change = { ...newChange('worker', 'settings', OPENED), origin: undefined, specPools: ['worker'], settings }
  return new Attempts(members, {
    pools: { worker: { type: 'worker', select: { kind: 'rest' }, settings: to } },
    poolOrder: ['worker'],
    lastChange: { rollout: HOLDER, at: STORED, pools: { worker: settings }, models: {} },
    ...(stored && { changes: [{ ...change, touched: ['id-w-1', 'id-w-2', 'id-w-3'], ...stored }] }),
  })
}

function undoOf(attempts: Attempts): string {
  const due = attempts.due({ undo: true })
  return `${due.join(' ')} → ${attempts.begin({ undo: true }).record.pools.worker?.settings.offerings}`
}

describe.each([
  ['version 0.3.0 has left', undefined],
  ['version 0.4.0 has stored beside another job', { specPools: [] }],
  ['version 0.4.0 has continued', { since: STORED }],
  ['version 0.4.0 has continued until a failure', { since: STORED, failure: { ...FAILURE, of: 'settings' as const } }],
])('a resize that lacks one machine, and that %s', (_, stored) => {
  const resized = () => upgraded('large large large small', LARGE, stored)

  it('can be continued and undone', () => {
    expect(resized().due({})).toEqual(['w-4'])
    expect(undoOf(resized())).toBe('w-1 w-2 w-3 → small')
  })

  it('is not undone with a later canary', () => {
    expect(undoOf(resized().begin(TO_HUGE).change('w-1', { offering: 'huge' }))).toBe('w-1 → large')
  })

  it('is not undone with a later canary after a reboot', () => {
    const attempts = resized().begin({ reboot: true })

    expect(undoOf(attempts.begin(TO_HUGE).change('w-1', { offering: 'huge' }))).toBe('w-1 → large')
  })

  it('is not undone with a later change of another pool', () => {
    const attempts = resized()
    const lastChange = { rollout: HOLDER, at: '2026-02-01', pools: { batch: { from: SMALL, to: HUGE } }, models: {} }
    attempts.record = { ...attempts.record, lastChange }

    expect(attempts.due({ undo: true, pools: {} })).toEqual([])
  })
})

describe('an open change of version 0.4.0', () => {
  it.each([
    ['has inherited a guess', 'huge large large small', {}, 'w-1 → large'],
    [
      'has inherited a guess with an odd machine',
      'medium large large huge',
      { touched: ['id-w-1', 'id-w-2', 'id-w-3', 'id-w-4'] },
      'w-4 → large',
    ],
    ['has begun to undo an inherited guess', 'small large large small', { isUndone: true }, 'w-1 → large'],
    ['has inherited nothing', 'huge huge small small', {}, 'w-1 w-2 → small'],
    [
      'has failed between two sizes',
      'huge large small small',
      { failure: { ...FAILURE, of: 'settings' as const, nodes: ['w-2'] } },
      'w-1 w-2 → small',
    ],
  ])('is undone alone if it %s', (_, offerings, stored, expected) => {
    expect(undoOf(upgraded(offerings, HUGE, stored))).toBe(expected)
  })

  it('passes its proven settings on if it is no guess', () => {
    const attempts = upgraded('large large large small', LARGE, {})

    expect(undoOf(attempts.begin(TO_HUGE).change('w-1', { offering: 'huge' }))).toBe('w-1 w-2 w-3 → small')
  })

  it('keeps its corrected way back after it is closed', () => {
    const attempts = upgraded('huge large large huge', HUGE, {}).begin(TO_HUGE)
    attempts.change('w-2', { offering: 'huge' }).change('w-3', { offering: 'huge' })

    expect(attempts.end({ proof: { isComplete: true } }).changes).toEqual([])
    expect(undoOf(attempts)).toBe('w-1 w-2 w-3 w-4 → large')
  })

  it.each([
    ['that existed before it', ['set/0', 'set/1'], '2'],
    ['only if it has not created them', ['set/0'], '1'],
  ])('returns to the image of the instances %s', (_, before, expected) => {
    const members = ['1', '2', '3'].map((imageVersion, at) =>
      aWorker(`i-${at}`, { machine: { id: `set/${at}`, group: inGroup({ id: 'set', imageVersion }) } }),
    )
    const models = { set: { from: someSettings({ imageVersion: '1' }), to: someSettings({ imageVersion: '3' }) } }
    const stored = { origin: undefined, specPools: ['worker'], groups: ['set'], touched: ['set/1', 'set/2'] }
    const { changes } = new Attempts(members, {
      lastChange: { rollout: HOLDER, at: STORED, pools: {}, models },
      changes: [{ ...newChange('worker', 'settings', OPENED), ...stored, models, before }],
    })

    expect(changes[0]?.models.set?.from.imageVersion).toBe(expected)
  })
})

describe('the guess from the last change of version 0.3.0', () => {
  const lastChange = {
    rollout: HOLDER,
    at: STORED,
    pools: { worker: RESIZE },
    models: { workers: RESIZE, ofOtherPool: { ...RESIZE } },
  }

  it.each<[string, State[], string[] | undefined]>([
    ['all machines are resized', [{}], undefined],
    ['an administrator has given one a third size', [{}, { machine: { offering: 'huge' } }], undefined],
    ['the stop of a second machine has begun', [{}, { ...OLD, ...MARKED }, { ...OLD, node: null }], [W1, W2]],
  ])('finds the touched machines, or no change, if %s', (_, states, touched) => {
    expect(guessedChange(open(), aRecord({ lastChange }), nodes(...states))?.touched).toEqual(touched)
  })

  it('has only the models of its own pool', () => {
    expect(guessedChange(open(), aRecord({ lastChange }), nodes(OLD, INSTANCE))?.models).toEqual({ workers: RESIZE })
  })

  it('is not made again after a newer version has closed it', () => {
    expect(guessedChange(open(), aRecord({ lastChange, changes: [] }), nodes(OLD))).toBeNull()
  })

  it('stays a guess during its retry', () => {
    expect(upgraded('large small', LARGE).begin({}).changes).toMatchObject([{ origin: 'guess', settings: RESIZE }])
  })

  it.each<[string, Fields, Fields]>([
    ['has touched machines without any work', {}, { settings: null, touched: [] }],
    ['has touched nothing', { touched: [] }, {}],
    ['has drained a canary', { workloads: [WEB], ...staged({ machines: [W1] }) }, {}],
    ['has failed at a node', failed({ nodes: ['w-1'] }), {}],
    ['is being undone', { isUndone: true }, {}],
    ['is a reboot', { kind: 'reboot', settings: null }, {}],
    ['has left a node between two sizes', { touched: [W3], workloads: [WEB] }, {}],
    ['is known as a guess', { origin: 'guess', workloads: [WEB] }, { settings: null }],
  ])('is told apart from real work in an earlier change that %s', (_, fields, lost) => {
    const change = open({ origin: undefined, specPools: ['worker'], settings: RESIZE, touched: [W1, W2], ...fields })
    const members = nodes({}, {}, { ...MARKED, machine: { offering: 'huge' } })

    expect(withGuessContained(change, undefined, members)).toEqual({ ...change, origin: 'rollout', ...lost })
  })

  it('corrects the way back of only the scale set that has inherited it', () => {
    const change = open({
      origin: undefined,
      specPools: ['worker'],
      models: lastChange.models,
      touched: [W1],
      before: [W1],
    })

    const corrected = withGuessContained(change, lastChange, nodes({ machine: { group: inGroup(), offering: 'huge' } }))

    expect(withWaysBack(lastChange, [corrected]).models).toEqual({
      workers: { from: HUGE, to: LARGE },
      ofOtherPool: RESIZE,
    })
  })
})
