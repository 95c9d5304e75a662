import { describe, expect, it } from 'vitest'
import { withoutOldProgress } from '../../../../src/core/change/expiry.ts'
import { inheritanceOf } from '../../../../src/core/change/inheritance.ts'
import { changesOfJob } from '../../../../src/core/change/of-job.ts'
import type { Change } from '../../../../src/core/model/change.ts'
import type { VerifiedOffer } from '../../../../src/core/model/offer.ts'
import type { ClusterRecord } from '../../../../src/core/model/record.ts'
import type { Job, JobSpec } from '../../../../src/core/model/spec.ts'
import { Attempts, NOW, specOf } from './attempts.ts'
import {
  ACCEPTANCE,
  APPROVAL,
  accepting,
  aGate,
  aHook,
  DOWN,
  EARLIER,
  type Fields,
  factsOf,
  failed,
  GPU,
  INSTANCE,
  nodes,
  OLD,
  open,
  RESIZE,
  resizing,
  type State,
  staged,
  W1,
  W2,
  W3,
  WEB,
  WITH_SPARES,
} from './changes.ts'

const TWO_GPUS: VerifiedOffer = { resources: { 'nvidia.com/gpu': 2 } }
const sized = (offering: string) => ({ pools: { worker: { offering } } })

/** The rows have the own change, the other one, and what the own one gains. */
const TRACES: [string, Fields, Fields, Fields][] = [
  [
    'the touched machines',
    { touched: [W1], touchedAt: EARLIER },
    { touched: [W2], touchedAt: NOW },
    { touched: [W1, W2], touchedAt: NOW },
  ],
  ['the only known time', { touchedAt: NOW }, {}, { touchedAt: NOW }],
  ['the only node that was down before', {}, { foundDown: [W2] }, { foundDown: [W2] }],
  ['the time of the last machine', { touchedAt: NOW }, { touchedAt: EARLIER }, { touchedAt: NOW }],
  [
    'the GPU of a verified node',
    {},
    { offers: [{ offer: GPU, machines: [W2] }] },
    { offers: [{ offer: GPU, machines: [W2] }] },
  ],
  [
    'its own offer of a node that both have changed',
    { offers: [{ offer: GPU, machines: [W1] }] },
    { offers: [{ offer: TWO_GPUS, machines: [W1] }] },
    { offers: [{ offer: GPU, machines: [W1] }] },
  ],
  ['the nodes that were down before', { foundDown: [W1] }, { foundDown: [W2] }, { foundDown: [W1, W2] }],
  [
    'the older baseline',
    { baseline: NOW },
    { baseline: EARLIER, workloads: [WEB] },
    { baseline: EARLIER, workloads: [WEB] },
  ],
  ['the owed hooks', { hooks: [aHook('w-1')] }, { hooks: [aHook('w-2')] }, { hooks: [aHook('w-2'), aHook('w-1')] }],
  ['its own failure', failed(), {}, failed()],
  [
    'the demands of both failures',
    failed({ soakSeconds: 60 }),
    failed({ id: 'f2' }),
    failed({ id: 'f2', soakSeconds: 60 }),
  ],
  [
    'accepted machines and losses',
    accepting({ machines: [W3], losses: { gpu: [W1], etcd: [W1] } }),
    accepting({ machines: [W2], losses: { gpu: [W2], nic: [W2] } }),
    accepting({ machines: [W3, W2], losses: { gpu: [W1, W2], etcd: [W1], nic: [W2] } }),
  ],
  [
    'its own stage, and no foreign approval or proof',
    { hasRunPod: false },
    { approvals: [APPROVAL], hasRunPod: true, ...staged({ index: 1 }) },
    { approvals: [], hasRunPod: false, ...staged({}) },
  ],
  ['its own harm to workloads', { hasHarmed: true }, {}, { hasHarmed: true }],
  [
    'the harm of the other change, which ends the proof of its own pod',
    { hasRunPod: true },
    { hasHarmed: true },
    { hasRunPod: false, hasHarmed: true },
  ],
  ['the proof of its own pod', { hasRunPod: true }, {}, { hasRunPod: true }],
]

describe('the reboot of a pool that finds an unfinished reboot of named nodes', () => {
  it.each<(typeof TRACES)[number]>([
    ...TRACES,
    ['no proof of its trial', { provenAt: NOW }, {}, { provenAt: null }],
    [
      'the later boot ids',
      { due: { [W1]: 'a', [W2]: 'a' } },
      { due: { [W2]: 'b' } },
      { due: { [W1]: 'a', [W2]: 'b' } },
    ],
  ])('keeps %s', (_, own, other, gained) => {
    const reboot = { kind: 'reboot', progress: { at: NOW, machines: 9 } } as const
    const [ofPool, named, elsewhere] = [
      open({ ...reboot, touched: [W1], ...own }),
      open({ ...reboot, named: 'w-2', ...other }),
      open({ ...reboot, pool: 'gpu' }),
    ]

    expect(changesOfJob(factsOf([], [named, ofPool, elsewhere]), specOf({ reboot: true })).changes).toEqual([
      { ...ofPool, ...gained },
      elsewhere,
    ])
  })
})

it('distrusts the pod of a trial after the same job has harmed workloads on a named node', () => {
  const attempts = new Attempts(nodes({}, {}, {})).begin({ reboot: true, limit: 1 }).change('w-1', {}, { bootId: 'b2' })
  attempts.tell({ kind: 'ranPod' }).end({ proof: { isComplete: false } })
  attempts.begin({ reboot: true, nodes: ['w-2'] }).change('w-2', {}, { bootId: 'b2' })
  attempts.tell({ kind: 'failed', ...failed({ type: 'WorkloadsUnhealthy' }) }).end()

  const { changes, members } = attempts.begin({ reboot: true })

  expect(inheritanceOf(changes, members).pods).toEqual({ worker: 'changed' })
  expect(changes).toMatchObject([{ hasHarmed: true }])
})

it('joins the changes of two scale sets that one spec now lists in one pool', () => {
  const changes = [
    open({ groups: ['a'], before: [W1], models: { a: RESIZE }, touched: [W1] }),
    open({ groups: ['b'], before: [W2], models: { b: RESIZE } }),
  ]

  expect(new Attempts(nodes({}), { changes }).begin({}).changes).toMatchObject([
    { groups: ['a', 'b'], before: [W1, W2], models: { a: RESIZE, b: RESIZE } },
  ])
})

describe('a resize that finds an unfinished reboot', () => {
  function resized(own: Fields, other: Fields, last: State = OLD): readonly Change[] {
    const changes = [
      open({ settings: RESIZE, touched: [W1], ...own }),
      open({ kind: 'reboot', progress: { at: NOW, machines: 9 }, ...other }),
    ]
    return resizing(nodes({}, {}, last), ...changes).begin(sized('large')).changes
  }

  it.each(TRACES)('ends it, and keeps %s', (_, own, other, gained) => {
    expect(resized(own, other)).toMatchObject([{ kind: 'settings', ...gained }])
  })

  it.each<[string, Fields]>([
    ['a proven trial', { provenAt: NOW }],
    ['another pool', { pool: 'gpu' }],
  ])('does not answer for %s', (_, other) => {
    expect(resized({}, { touched: [W2], ...other }).at(-1)?.touched).toEqual([W1])
  })

  it('takes its failure and its hooks, but leaves it open if no node needs the resize', () => {
    const owed = { hooks: [aHook('w-2')], ...failed() }

    expect(resized({}, owed, {})).toMatchObject([{ kind: 'reboot', hooks: [], failure: null }, owed])
  })
})

describe('a failed change with a new aim', () => {
  const gates = [aGate('errors')]
  const hooks = [aHook('w-1', 'done'), aHook('w-2')]
  const WIDER = { pools: { worker: { offering: ['large', 'huge'] } } }

  it.each<[string, Parameters<typeof specOf>[0], string[], Fields]>([
    ['another size', sized('huge'), [W1], { hooks: [aHook('w-2')], ...failed({ gates }) }],
    ['an undo', { undo: true }, [W1], { hooks: [aHook('w-2')], ...failed() }],
    ['sizes that the canary already has', WIDER, [W1], { hooks, ...failed({ gates, soakSeconds: 60 }) }],
    ['sizes that only one of two canaries has', WIDER, [W1, W2], failed({ gates })],
    ['such sizes after the canary was deleted', WIDER, ['gone'], failed({ gates })],
  ])('begins its stages again for %s', (_, request, touched, owed) => {
    const progress = { since: EARLIER, provenAt: EARLIER, hasRunPod: true, ...staged({ index: 1, isApproved: true }) }
    const change = open({
      settings: RESIZE,
      touched,
      hooks,
      ...progress,
      ...failed({ gates, soakSeconds: 60 }),
      ...accepting({ failures: [ACCEPTANCE], machines: [W1], gates: ['a'] }),
    })

    expect(resizing(nodes({}, OLD), change).begin(request).changes).toMatchObject([
      {
        since: NOW,
        provenAt: null,
        hasRunPod: false,
        touched,
        ...staged({}),
        ...accepting({ failures: [ACCEPTANCE] }),
        ...owed,
      },
    ])
  })
})

describe('a reboot or a replacement whose progress has expired', () => {
  const LAST_MONTH: Fields = {
    kind: 'reboot',
    since: EARLIER,
    progress: { at: EARLIER, machines: 9 },
    touched: [W1],
    due: { [W1]: 'b0' },
    workloads: [WEB],
  }
  const expired = (fields: Fields, states: State[], record = {}): Change | undefined =>
    withoutOldProgress(factsOf(nodes(...states), [open({ ...LAST_MONTH, ...fields })], record), {})[0]

  it('begins again, and keeps only the order of the turns and the dead machines', () => {
    const progress = {
      hasRunPod: true,
      provenAt: EARLIER,
      approvals: [{ ...APPROVAL, at: EARLIER }],
      ...staged({ index: 1 }),
    }
    const turns = [
      { at: 'first', machines: [W1] },
      { at: 'second', machines: [W2, 'gone'] },
    ]
    const offers = [
      { offer: GPU, machines: [W1] },
      { offer: TWO_GPUS, machines: [W3] },
    ]

    expect(
      expired({ ...progress, turns, offers, ...accepting({ machines: [W2, W3], gates: ['a'] }) }, [{}, {}, DOWN]),
    ).toEqual(
      open({
        kind: 'reboot',
        since: EARLIER,
        progress: { at: EARLIER, machines: 0 },
        due: { [W1]: 'b1' },
        turns: [
          { at: 'second', machines: [W2] },
          { at: EARLIER, machines: [W1] },
        ],
        offers: offers.slice(1),
        ...accepting({ machines: [W3] }),
      }),
    )
  })

  it.each<[string, Fields, State[], boolean, boolean]>([
    ['is healthy', {}, [{}], false, false],
    ['is healthy, after a retry today', { workedAt: NOW }, [{}], false, true],
    ['has not come back', {}, [DOWN], true, true],
    ['has failed after the proof', { provenAt: NOW }, [DOWN], false, false],
    ['has caused the failure', failed({ nodes: ['w-1'] }), [{}], true, true],
    ['may have caused the failure', failed(), [{}], true, true],
    ['has not caused the failure', failed({ nodes: ['w-2'], at: EARLIER }), [{}], false, true],
    ['was deleted', {}, [], false, false],
    ['is missing after a failure', failed(), [], true, true],
  ])('answers for a node and its pods or not if the node %s', (_, fields, states, forNode, forPods) => {
    expect(expired(fields, states)).toMatchObject({ touched: forNode ? [W1] : [], workloads: forPods ? [WEB] : [] })
  })

  it.each<[string, State, Partial<ClusterRecord>, string[]]>([
    ['serves', {}, {}, [W1, W2]],
    ['has never become Ready', DOWN, {}, [W1]],
    ['is an unverified spare', {}, WITH_SPARES, [W1]],
  ])('counts a new instance as old or not if it %s', (_, state, record, old) => {
    const change = expired(
      { kind: 'replace', groups: ['workers'], due: {} },
      [INSTANCE, { ...INSTANCE, ...state }, { pool: 'gpu' }],
      record,
    )

    expect([change?.before, Object.keys(change?.due ?? {})]).toEqual([old, old])
  })

  it.each(['settings', 'task'] as const)('is never of the kind %s', (kind) => {
    expect(expired({ kind }, [{}])).toEqual(open({ ...LAST_MONTH, kind }))
  })

  it.each<[string, number, Job, boolean]>([
    ['the whole reboot within a day', 24, { reboot: 'always' }, true],
    ['the whole reboot after a day', 25, { reboot: 'always' }, false],
    ['a further trial', 25, { reboot: 'always', limit: 1 }, true],
    ['a replacement', 25, { reboot: 'replace' }, true],
    ['a resize', 25, {}, true],
  ])('includes a recent trial or not, for %s', (_, hours, job, stillCounts) => {
    const facts = factsOf(nodes({}), [open({ kind: 'reboot', touched: [W1], provenAt: NOW })])

    expect(withoutOldProgress({ ...facts, nowMs: facts.nowMs + hours * 3_600_000 }, { job })[0]?.touched).toEqual(
      stillCounts ? [W1] : [],
    )
  })
})

it('ends no other change with a reboot', () => {
  const attempts = resizing(nodes({}, OLD), open({ settings: RESIZE, touched: [W1] })).begin({ reboot: true })

  expect(attempts.changes.map(({ kind }) => kind)).toEqual(['settings', 'reboot'])
})

it.each<[string, JobSpec]>([
  ['in the middle of a long rollout', { rollout: true, job: { reboot: 'always', hasBegun: true } }],
  ['for a request that only stores settings', { rollout: false }],
])('lets no progress expire %s', (_, spec) => {
  const changes = [open({ kind: 'reboot', since: EARLIER, touched: [W1] })]

  expect(changesOfJob(factsOf(nodes({}), changes), spec).changes).toEqual(changes)
})

it.each<[string, Fields, Job, Change['due']]>([
  ['a replacement again, in its own pool', { kind: 'replace' }, { reboot: 'replace' }, { [W1]: '' }],
  [
    'no other progress in a task',
    { kind: 'task', sources: { task: 'patch' }, due: { [W1]: 'done' }, ...failed() },
    { task: { name: 'patch', path: null, reboot: 'never', timeoutSeconds: 1, kubernetesVersion: null } },
    { [W1]: 'done' },
  ],
])('gives a named node %s', (_, fields, job, due) => {
  const facts = factsOf(nodes({}, { pool: 'gpu' }), [open(fields)])

  expect(changesOfJob(facts, { rollout: true, job: { ...job, nodes: ['w-1', 'w-2'] } }).changes[0]?.due).toEqual(due)
})
