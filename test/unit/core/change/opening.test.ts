import { describe, expect, it } from 'vitest'
import { inheritanceOf } from '../../../../src/core/change/inheritance.js'
import { sayFinding } from '../../../../src/core/findings/finding.js'
import { jobRefusals } from '../../../../src/core/goals/job.js'
import { aWorker, inGroup } from '../../../support/builders.js'
import { Attempts, FAILURE, HOLDER, specOf } from './attempts.js'

const workers = () => ['w-1', 'w-2', 'w-3'].map((name) => aWorker(name, { node: { bootId: 'b1' } }))
const sized = (offering: string, more = {}) => ({ pools: { worker: { offering } }, ...more })
const [A, B] = [poolWith('a'), poolWith('b')]
const STAGES = { stages: [{ nodes: 1, soak: '1m' }, { approval: true }] }
const APPROVED = { index: 1, done: 0, soaked: 0, machines: 3, isApproved: true }

function poolWith(label: string) {
  return { type: 'worker' as const, select: { labels: { pool: label } } }
}

function afterFailedCanary(): Attempts {
  const attempts = new Attempts(workers()).begin(sized('large', STAGES)).change('w-1', { offering: 'large' })
  attempts.tell({ kind: 'failed', failure: FAILURE }).end()
  return attempts
}

describe('a later rollout', () => {
  it.each([
    ['the same spec', sized('large', STAGES)],
    ['a spec without stages', sized('large')],
    ['settings that the canary already has', { pools: { worker: { offering: ['large', 'huge'] } } }],
  ])('still owes the failed soak with %s', (_, request) => {
    const { changes, members } = afterFailedCanary().begin(request)

    expect(inheritanceOf(changes, members).settling).toMatchObject({ hasFailed: true, soaks: [{ seconds: 60 }] })
  })

  it('with other settings keeps the proven settings, the touched machine and the failure', () => {
    expect(afterFailedCanary().begin(sized('huge', STAGES)).changes).toMatchObject([
      {
        settings: { from: { offerings: ['small'] }, to: { offerings: ['huge'] } },
        touched: ['id-w-1'],
        failure: { id: 'f1', soakSeconds: null },
        stage: { index: 0, machines: [] },
      },
    ])
  })

  it.each([
    ['keeps', 'another soak time', { stages: [{ nodes: 1, soak: '2h' }, { approval: true }] }, APPROVED.index],
    ['loses', 'an approval in another place', { stages: [{ approval: true }] }, 0],
  ])('%s its stage with %s', (_verb, _what, rules, index) => {
    const attempts = new Attempts(workers()).begin(sized('large', STAGES)).change('w-1', { offering: 'large' })
    attempts.tell({ kind: 'staged', position: APPROVED, approvals: [] }).end()

    expect(attempts.begin(sized('large', rules)).changes[0]?.stage).toMatchObject({ index, isApproved: index > 0 })
  })

  it.each([
    ['a trial', false, 'small'],
    ['a rollout that has left only skipped nodes', true, 'large'],
  ])('with other settings knows the proven ones after %s', (_, isComplete, proven) => {
    const attempts = new Attempts(workers()).begin(sized('large')).change('w-1', { offering: 'large' })
    attempts.end({ proof: { isComplete } })

    expect(attempts.begin(sized('huge')).changes[0]?.settings?.from.offerings).toEqual([proven])
  })

  it.each([
    ['different windows', { pools: {} }],
    ['the last change is of b', { pools: { a: A }, undo: true }],
  ])('is refused beside the changes of two pools: %s', (says, request) => {
    const attempts = new Attempts(['a', 'b'].map((pool) => aWorker(pool, { pool })))
    const windows = [{ start: '22:00', duration: '1h', timeZone: 'UTC' }]
    attempts.begin({ pools: { a: A, b: B }, rollout: false }).end()
    if (!('undo' in request)) attempts.begin({ pools: { a: { ...A, offering: 'large' } }, windows, only: ['a'] }).end()
    attempts.begin({ pools: { b: { ...B, offering: 'large' } }, only: ['b'] }).end()
    const spec = specOf(request)

    expect(jobRefusals(attempts.facts(spec), spec, HOLDER).map(sayFinding)).toEqual([expect.stringContaining(says)])
  })

  it('may not remove the pool of a change that is not proven', () => {
    const spec = specOf({
      pools: { other: { type: 'worker', select: { labels: { a: 'b' } } } },
      removePools: ['worker'],
    })

    expect(jobRefusals(afterFailedCanary().facts(spec), spec, HOLDER).map(sayFinding)).toEqual([
      expect.stringContaining('has not passed its checks'),
    ])
  })
})

describe('an undo', () => {
  it('leaves a machine that had the new settings before the change', () => {
    const members = [...workers(), aWorker('w-4', { machine: { offering: 'large' } })]
    const stored = { type: 'worker', select: { kind: 'rest' }, settings: specOf(sized('small')).pools[0]?.asked }
    const attempts = new Attempts(members, { pools: { worker: stored as never }, poolOrder: ['worker'] })
    attempts.begin(sized('large')).change('w-1', { offering: 'large' }).end()

    expect(attempts.due({ undo: true })).toEqual(['w-1'])
  })

  it('keeps the old models if a retry finds one of them already written', () => {
    const attempts = new Attempts(['a', 'b'].map((id) => aWorker(id, { machine: { group: inGroup({ id }) } })))
    const group = (id: string, offering: string) => ({ id, model: { offering, rootDiskGiB: 50, imageVersion: null } })

    attempts.machineGroups = [group('a', 'small'), group('b', 'tiny')]
    attempts.begin(sized('large'))
    attempts.machineGroups = [group('a', 'large'), group('b', 'tiny')]
    attempts.begin(sized('large'))

    const from = (offering: string) => ({ from: { offerings: [offering] } })
    expect(attempts.record.lastChange?.models).toMatchObject({ a: from('small'), b: from('tiny') })
  })
})

describe('a reboot', () => {
  const REBOOT = { reboot: true }
  function afterFirstNode(proof: { isComplete: boolean } | null): Attempts {
    const attempts = new Attempts(workers()).begin(REBOOT).change('w-1', {}, { bootId: 'b2' })
    attempts.end({ proof })
    return attempts
  }

  it.each([
    ['a trial', { isComplete: false }, 1, {}, ['w-2', 'w-3']],
    ['a trial of last week', { isComplete: false }, 170, {}, ['w-1', 'w-2', 'w-3']],
    ['a trial of last week, with a limit', { isComplete: false }, 170, { limit: 1 }, ['w-2']],
    ['a trial, of the tried node', { isComplete: false }, 1, { nodes: ['w-1'] }, ['w-1']],
    ['an interruption five days ago', null, 120, {}, ['w-2', 'w-3']],
    ['an interruption last week', null, 170, {}, ['w-1', 'w-2', 'w-3']],
    ['an interruption, of named nodes', null, 1, { nodes: ['w-1', 'w-2'] }, ['w-1', 'w-2']],
  ])('after %s', (_, proof, hours, selection, names) => {
    const attempts = afterFirstNode(proof)
    attempts.nowMs += hours * 3_600_000

    expect(attempts.due({ ...REBOOT, ...selection })).toEqual(names)
  })

  it('of one node does not end the unfinished reboot of the others', () => {
    const attempts = afterFirstNode(null)
      .begin({ ...REBOOT, nodes: ['w-3'] })
      .change('w-3', {}, { bootId: 'b2' })
    attempts.end({ proof: { isComplete: true } })

    expect(attempts.due(REBOOT)).toEqual(['w-2', 'w-3'])
  })

  it('can continue after a rollout without work has taken its failure over', () => {
    const attempts = new Attempts(workers()).begin(REBOOT).change('w-1', {}, { bootId: 'b2' })
    attempts.tell({ kind: 'failed', failure: FAILURE }).end()
    attempts.begin({}).tell({ kind: 'failed', failure: FAILURE }).end()
    const spec = specOf(REBOOT)

    expect(jobRefusals(attempts.facts(spec), spec, HOLDER).map(sayFinding)).toEqual([])
    expect(attempts.begin(REBOOT).changes.filter(({ failure }) => failure)).toMatchObject([{ kind: 'reboot' }])
  })

  it('does not count a restart by others', () => {
    const attempts = afterFirstNode(null)
    attempts.members = attempts.members.map((one) => ({ ...one, node: one.node && { ...one.node, bootId: 'b3' } }))

    expect(attempts.due(REBOOT)).toEqual(['w-2', 'w-3'])
  })
})
