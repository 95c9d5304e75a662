import { describe, expect, it } from 'vitest'
import { inheritanceOf } from '../../../../src/core/change/inheritance.ts'
import { wantsOther } from '../../../../src/core/change/opening.ts'
import { plannedChanges } from '../../../../src/core/change/planned.ts'
import { sayFinding } from '../../../../src/core/findings/finding.ts'
import { jobRefusals } from '../../../../src/core/goals/job.ts'
import type { Change, ChangeKind } from '../../../../src/core/model/change.ts'
import type { PoolSettings } from '../../../../src/core/model/pool.ts'
import type { ClusterRecord } from '../../../../src/core/model/record.ts'
import { aWorker, inGroup, someSettings } from '../../../support/builders.ts'
import { Attempts, FAILURE, HOLDER, NOW, specOf } from './attempts.ts'
import {
  APPROVAL_STAGE,
  DOWN,
  EARLIER,
  type Fields,
  failed,
  INSTANCE,
  nodes,
  OLD,
  open,
  RESIZE,
  resizing,
  ruled,
  type State,
  staged,
  W1,
  W2,
  WITH_SPARES,
} from './changes.ts'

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
    ['loses', 'a larger canary', { stages: [{ nodes: 2, soak: '1m' }, { approval: true }] }, 0],
    ['loses', 'an approval before the canary', { stages: [{ nodes: 1, approval: true }, { approval: true }] }, 0],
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

describe('the start of a rollout', () => {
  const begun = (fields: Fields, states: State[], request: Parameters<typeof specOf>[0] = {}): Change | undefined =>
    resizing(nodes(...states), open({ settings: RESIZE, since: EARLIER, ...fields }))
      .begin(request)
      .changes.at(-1)

  it.each<[string, Fields, State[], boolean]>([
    ['another tool has resized all machines', {}, [{}, { ...OLD, pool: 'gpu' }], false],
    ['another tool has resized only some', {}, [{}, OLD], true],
    ['an instance lacks its model', { settings: null, models: { workers: RESIZE } }, [{ ...OLD, ...INSTANCE }], true],
    [
      'all instances of the changed scale set have it',
      { settings: null, models: { workers: RESIZE } },
      [INSTANCE, OLD],
      false,
    ],
    ['a rollout has resized the last machine', { touched: [W1] }, [{}], true],
    ['a rollout has failed', failed(), [{}], true],
    ['an undo has begun', { isUndone: true }, [{}], true],
  ])('continues stored settings or not if %s', (_, fields, states, continues) => {
    expect(begun(fields, states)?.since).toBe(continues ? EARLIER : NOW)
  })

  it.each<[string, Fields, string[] | undefined]>([
    ['was down before', {}, [W1]],
    ['this change has broken', { touched: [W1] }, undefined],
    ['was down before an earlier attempt touched it', { touched: [W1], foundDown: [W1, W2] }, [W1]],
  ])('notes or omits a node that %s', (_, fields, foundDown) => {
    expect(begun(fields, [DOWN, OLD])?.foundDown).toEqual(foundDown)
  })

  it.each<[string, number | null, string, string[]]>([
    ['the canary of a failed soak was deleted', 60, 'gone', []],
    ['that canary still exists', 60, W1, [W1]],
    ['a deleted node has failed outside of a soak', null, 'gone', ['gone']],
  ])('takes another canary or not if %s', (_, soakSeconds, key, machines) => {
    expect(
      begun({ touched: [key], ...staged({ machines: [key] }), ...failed({ soakSeconds }) }, [{}, OLD]),
    ).toMatchObject({ ...staged({ machines }), ...failed({ soakSeconds: key === W1 ? soakSeconds : null }) })
  })

  const HOOK_ONLY = { hooks: { afterVerify: 'smoke' } }
  it.each<[string, Parameters<typeof specOf>[0], number, boolean, string[]]>([
    ['has no pools', { pools: {} }, 1, false, ['first']],
    ['has no pools, and adds a hook', { pools: {}, ...HOOK_ONLY }, 1, true, ['first']],
    ['names the pool', HOOK_ONLY, 0, true, ['worker']],
    ['is an undo without pools', { pools: {}, undo: true }, 0, false, []],
  ])('keeps the stored approval or not if its spec %s', (_, request, stages, hasHook, specPools) => {
    const change = begun(
      { touched: [W1], specPools: ['first'], ...ruled({ stages: [APPROVAL_STAGE] }) },
      [{}, OLD],
      request,
    )

    expect([change?.rules?.stages.length ?? 0, !!change?.rules?.hooks, change?.specPools]).toEqual([
      stages,
      hasHook,
      specPools,
    ])
  })

  it.each([
    ['a whole pool', undefined, 1],
    ['the same node', 'w-1', 0],
  ])('for a named node keeps or drops the rules of a failed reboot of %s', (_, named, stages) => {
    const reboot: Fields = {
      kind: 'reboot',
      settings: null,
      named,
      ...failed({ of: 'reboot' }),
      ...ruled({ stages: [APPROVAL_STAGE] }),
    }

    const change = begun(reboot, [{}, {}], { reboot: true, nodes: ['w-1'] })

    expect([change?.named, change?.rules?.stages.length ?? 0]).toEqual([named, stages])
  })

  it.each<[string, Parameters<typeof specOf>[0], Partial<ClusterRecord>, string[]]>([
    ['a first rollout', {}, { groups: {} }, [W1, W2]],
    ['a rollout that finds a spare', {}, { ...WITH_SPARES, changes: [] }, [W1]],
    ['a retry', {}, { changes: [open({ groups: ['workers'], before: [W1] })] }, [W1]],
    ['a reboot, which creates no machine', { reboot: true }, {}, []],
  ])('notes the old instances for %s', (_, request, record, before) => {
    expect(new Attempts(nodes(INSTANCE, INSTANCE), record).begin(request).changes).toMatchObject([{ before }])
  })

  it('that only stores settings keeps their way back, and takes no other change over', () => {
    const attempts = resizing(nodes({}), open({ kind: 'reboot', ...failed() })).begin(sized('huge', { rollout: false }))

    expect(attempts.changes).toMatchObject([failed(), { rollout: null, failure: null, settings: { from: RESIZE.to } }])
  })

  it('that undoes a closed change answers for each machine with its settings', () => {
    expect(resizing(nodes({}, OLD)).begin({ undo: true }).changes).toMatchObject([{ isUndone: true, touched: [W1] }])
  })

  it('that undoes one pool opens no change for another', () => {
    const attempts = new Attempts(['a', 'b'].map((pool) => aWorker(pool, { pool })))
    attempts.begin({ pools: { a: { ...A, offering: 'large' }, b: B }, only: ['a'] }).end()

    expect(attempts.begin({ undo: true, pools: {} }).changes).toMatchObject([{ pool: 'a', isUndone: true }])
  })

  it('does not renew the age of another job', () => {
    const task = open({ kind: 'task', progress: { at: EARLIER, machines: 0 } })

    expect(resizing(nodes({}), task).begin({ reboot: true }).changes[0]).toEqual(task)
  })

  it('gives all pools of a reboot the age of its oldest progress', () => {
    const daysAgo = (days: number): string => new Date(Date.parse(NOW) - days * 86_400_000).toISOString()
    const aged = (pool: string, days: number, kind: ChangeKind = 'reboot'): Change =>
      open({ pool, kind, progress: { at: daysAgo(days), machines: 0 } })
    const names = ['a', 'b', 'c', 'd']
    const changes = [aged('a', 1), aged('b', 2), aged('c', 7), aged('d', 3), aged('a', 4, 'task')]
    const attempts = new Attempts(
      names.map((pool) => aWorker(pool, { pool })),
      { changes },
    )
    const spec = specOf({
      reboot: true,
      only: ['a', 'b', 'c'],
      pools: Object.fromEntries(names.map((name) => [name, poolWith(name)])),
    })

    expect(plannedChanges(spec, attempts.facts(spec)).map(({ progress }) => progress?.at)).toEqual(
      Array(3).fill(daysAgo(2)),
    )
  })

  it.each<[string, Parameters<typeof specOf>[0], number]>([
    ['the same size', sized('large'), 1],
    ['a reboot', { reboot: true }, 1],
    ['another size', sized('huge'), 0],
  ])('keeps or ends a closed change for %s, and forgets a removed pool', (_, request, count) => {
    const attempts = resizing(nodes({}, OLD), open({ pool: 'removed' }))
    attempts.record = { ...attempts.record, closedChanges: [open({ settings: RESIZE }), open({ pool: 'removed' })] }

    expect(attempts.begin(request).record.closedChanges).toMatchObject(Array(count).fill({ pool: 'worker' }))
    expect(attempts.changes).toMatchObject([{ pool: 'worker' }])
  })

  const model = (settings: Partial<PoolSettings>) => ({
    models: { a: { from: RESIZE.from, to: someSettings(settings) } },
  })
  it.each<[string, Partial<Parameters<typeof wantsOther>[1]>, boolean]>([
    ['the same release', { sources: { release: '1' } }, false],
    ['another release', { sources: { release: '2', image: '1' } }, true],
    ['a source that an older version did not store', { sources: { image: '1' } }, false],
    ['the rest of a half-written model', model({ rootDiskGiB: 80 }), false],
    ['a larger disk in one of two models', model({ rootDiskGiB: 90 }), true],
    ['another image', model({ imageVersion: '3' }), true],
    ['an undo', { isUndone: true }, true],
  ])('has a new aim or not with %s', (_, wanted, isNew) => {
    const { models } = model({ offerings: ['large'], rootDiskGiB: 80, imageVersion: '2' })

    expect(
      wantsOther(open({ sources: { release: '1' }, models: { ...models, b: RESIZE } }), {
        settings: null,
        models: {},
        ...wanted,
      }),
    ).toBe(isNew)
  })
})
