import { describe, expect, it } from 'vitest'
import { inheritanceOf } from '../../../../src/core/change/inheritance.ts'
import { NO_CHANGE } from '../../../../src/core/change/known-change.ts'
import { inheritedRules, mixedRuleRefusals, overStored } from '../../../../src/core/change/rules.ts'
import { besideOtherChanges, withChanges } from '../../../../src/core/change/selection.ts'
import type { Gate } from '../../../../src/core/model/gate.ts'
import type { JobSpec } from '../../../../src/core/model/spec.ts'
import { NO_STEERING, type SteeringPolicy } from '../../../../src/core/model/steering-policy.ts'
import { aRecord, inGroup } from '../../../support/builders.ts'
import { HOLDER, specOf } from './attempts.ts'
import {
  ACCEPTANCE,
  APPROVAL,
  APPROVAL_STAGE,
  accepting,
  aGate,
  DOWN,
  type Fields,
  failed,
  HOOKS,
  INSTANCE,
  MARKED,
  NIGHTS,
  nodes,
  OFF,
  OLD,
  open,
  ruled,
  SKIPPED,
  SOAK,
  SOAK_STAGE,
  type State,
  staged,
  W1,
  W2,
  WITH_SPARES,
} from './changes.ts'

describe('what a retry inherits', () => {
  it('is nothing after a rollout that has left no trace', () => {
    expect(inheritanceOf([open()], nodes(OLD))).toEqual({
      settling: null,
      steering: NO_CHANGE.steering,
      pods: {},
      accepted: [],
    })
  })

  it('has each gate, approval and acceptance once, although two pools store them', () => {
    const both = {
      approvals: [APPROVAL],
      ...failed({ gates: [aGate('a')] }),
      ...accepting({ failures: [ACCEPTANCE], gates: ['b'] }),
    }

    expect(inheritanceOf([open(both), open({ ...both, pool: 'gpu' })], [])).toMatchObject({
      settling: { hasFailed: true, soaks: [], gates: [aGate('a')] },
      steering: { approvals: [APPROVAL], waivedGates: ['b'] },
      accepted: [ACCEPTANCE],
    })
  })

  it('includes a check of the nodes after a cancel in the first pool', () => {
    expect(inheritanceOf([open({ touched: [W1] }), open({ pool: 'gpu' })], nodes({})).settling).toEqual({
      hasFailed: false,
      soaks: [],
      gates: [],
    })
  })

  it.each<[string, State, boolean]>([
    ['is finished', {}, true],
    ['is an etcd machine without a Node', { node: null }, true],
    ['has its old size again', OLD, false],
    ['is off', OFF, false],
    ['is still cordoned', MARKED, false],
    ['is skipped now', { ...OLD, ...SKIPPED }, true],
  ])('counts the canary as done or not if it %s', (_, state, isDone) => {
    const { steering } = inheritanceOf(
      [open(staged({ machines: [W1], soaked: 1 }))],
      nodes(state, OLD, { pool: 'gpu' }),
    )

    expect(steering.unfinished).toEqual(isDone ? [] : [W1])
    expect(steering.pools).toEqual({
      worker: { index: 0, isApproved: false, machines: 2, done: Number(isDone), soaked: Number(isDone) },
    })
  })

  it('keeps an approved stage that has not begun, with the first size of the pool', () => {
    const { steering } = inheritanceOf(
      [open(staged({ index: 1, isApproved: true, poolSize: 9, lastSoak: SOAK }))],
      nodes(OLD),
    )

    expect(steering.pools.worker).toMatchObject({ index: 1, isApproved: true, machines: 9, lastSoak: SOAK })
  })

  it.each<[string, Fields, State, string | undefined]>([
    ['a pod has run on a changed node', { hasRunPod: true }, {}, 'proven'],
    ['no pod has run there', {}, {}, 'changed'],
    ['all nodes were restored', {}, OLD, undefined],
    ['the changed machine has no Node', {}, { node: null }, undefined],
    ['the change is undone', { isUndone: true }, {}, undefined],
  ])('says whether a pod must prove the pool if %s', (_, fields, state, proof) => {
    expect(inheritanceOf([open({ touched: [W1, W2], ...fields })], nodes(state, OLD)).pods.worker).toBe(proof)
  })
})

describe('the stored rules', () => {
  const ceph = (name: string): Gate => ({
    name,
    onFail: 'hold',
    objects: { apiVersion: 'ceph.rook.io/v1', resource: 'cephclusters' },
    expect: 'true',
    settleSeconds: 0,
  })
  const { rules: STORED } = ruled({
    stages: [APPROVAL_STAGE],
    onSoakFailure: 'undo',
    windows: [NIGHTS],
    gates: [aGate('a'), ceph('b')],
    hooks: HOOKS,
  })

  it.each<[string, Partial<SteeringPolicy>, Partial<SteeringPolicy>]>([
    ['another window', { windows: [{ ...NIGHTS, days: [2] }] }, {}],
    ['other stages', { stages: [SOAK_STAGE] }, { onSoakFailure: 'stop' }],
    ['other hooks', { hooks: { ...HOOKS, afterVerify: 'other' } }, {}],
    ['another query', { gates: [aGate('c')] }, { gates: [aGate('c'), ceph('b')] }],
    ['a query with the name of a gate on objects', { gates: [aGate('b')] }, {}],
  ])('stay beside %s', (_, own, also) => {
    expect(overStored(ruled(own).rules, STORED)).toEqual({ ...STORED, ...own, ...also })
  })

  it.each<[string, Fields, SteeringPolicy | undefined, SteeringPolicy | undefined]>([
    [
      'a retry without rules',
      { rules: STORED },
      undefined,
      { ...STORED, stages: [], stagesOfPools: { worker: [APPROVAL_STAGE], gpu: [] } },
    ],
    ['a retry after a failed node', failed(), undefined, undefined],
    ['a retry that drops its failed soak', failed({ soakSeconds: 60 }), undefined, NO_STEERING],
    ['a retry that drops its failed gate', failed({ gates: [aGate('a')] }), undefined, NO_STEERING],
    [
      'the same rules in another order',
      { rules: Object.fromEntries(Object.entries(STORED).reverse()) as SteeringPolicy, ...failed({ soakSeconds: 60 }) },
      STORED,
      undefined,
    ],
  ])('for %s', (_, fields, steering, expected) => {
    expect(inheritedRules([open(fields), open({ pool: 'gpu' })], steering ? { steering } : {})).toEqual(expected)
  })

  it.each<[string, Partial<SteeringPolicy>, Parameters<typeof specOf>[0], boolean]>([
    ['windows', { windows: [NIGHTS] }, {}, true],
    ['gates', { gates: [aGate('a')] }, {}, true],
    ['hooks', { hooks: HOOKS }, {}, true],
    ['stages', { stages: [SOAK_STAGE] }, {}, false],
    ['hooks, for only one pool', { hooks: HOOKS }, { only: ['gpu'] }, false],
    ['hooks, for an undo', { hooks: HOOKS }, { undo: true }, false],
    ['hooks, for a spec with its own pools', { hooks: HOOKS }, { pools: { worker: {} } }, false],
  ])('refuse a retry or not if two pools have different %s', (_, rules, request, isRefused) => {
    const refusals = [
      ...mixedRuleRefusals([open(ruled(rules)), open({ pool: 'gpu' })], specOf({ pools: {}, ...request })),
    ]

    expect(refusals).toMatchObject(
      isRefused ? [{ code: 'mixedRules', remedies: [{ kind: 'retry' }, { spec: { only: ['worker'] } }] }] : [],
    )
  })
})

describe('the machines of a retry', () => {
  const [TOUCHED, ADDED] = [{ touched: [W2] }, { groups: ['workers'], before: [W1] }]
  const [UNSELECTED, SETTLES] = [{ isUnselected: true }, { settles: true }] as const

  it.each<[string, State, Fields, JobSpec, string[]]>([
    ['an untouched node waits until the others have passed', OLD, {}, SETTLES, ['isUnselected', 'isDeferred']],
    ['it goes on after that', OLD, {}, {}, []],
    ['a skipped node does not wait for a turn', SKIPPED, {}, SETTLES, []],
    ['an unselected node does not wait for a turn', UNSELECTED, {}, SETTLES, []],
    ['an undo repairs a node that is down', { ...OLD, ...DOWN }, TOUCHED, {}, ['isBroken']],
    ['it also does so while it settles', { ...OLD, ...DOWN }, { ...TOUCHED, rollout: HOLDER }, SETTLES, ['isBroken']],
    ['a node in the middle of its change is not broken', { ...OLD, ...DOWN }, { ...TOUCHED, rollout: HOLDER }, {}, []],
    ['the same settings repair nothing', DOWN, TOUCHED, {}, []],
    ['an accepted node gets no repair', { ...OLD, ...DOWN, isAccepted: true }, TOUCHED, {}, []],
    ['an unselected node gets no repair', { ...OLD, ...DOWN, ...UNSELECTED }, TOUCHED, {}, []],
    ['an etcd machine needs no Node', { ...OLD, node: null }, TOUCHED, {}, []],
    ['a Ready spare with the bad model is broken', { ...OLD, ...INSTANCE }, ADDED, {}, ['isBroken']],
    [
      'a new instance that never joined is broken',
      { ...OLD, node: null, machine: { group: inGroup({ id: 'batch' }) } },
      { groups: ['batch'] },
      {},
      ['isBroken'],
    ],
    [
      'a Ready instance of an autoscaler is not broken',
      { ...OLD, machine: { group: inGroup({ id: 'batch' }) } },
      { groups: ['batch'] },
      {},
      [],
    ],
    [
      'a failed node that is not selected is skipped',
      { ...OLD, ...UNSELECTED },
      { ...TOUCHED, ...failed() },
      {},
      ['whySkipped'],
    ],
    ['it is started if it is off', { ...OLD, ...OFF, ...UNSELECTED }, { ...TOUCHED, ...failed() }, {}, []],
    ['it is checked if it has the settings', UNSELECTED, { ...TOUCHED, ...failed() }, {}, []],
  ])('%s', (_, state, fields, spec, gained) => {
    const members = nodes({}, state)

    const [, member = {}] = withChanges(members, [open(fields)], aRecord(WITH_SPARES), spec)

    expect(
      Object.entries(member).flatMap(([key, value]) =>
        value && key !== 'reach' && !(key in (members[1] ?? {})) ? key : [],
      ),
    ).toEqual(gained)
  })

  it.each<[string, State, Fields, boolean]>([
    ['a failed change has left down', { ...DOWN, ...UNSELECTED }, failed(), true],
    ['has a half-done task', UNSELECTED, { due: { [W1]: 'begun' } }, true],
    ['is healthy in a failed change', UNSELECTED, failed(), false],
    ['is down without a failure', { ...DOWN, ...UNSELECTED }, {}, false],
    ['it names', DOWN, failed(), false],
  ])('an urgent reboot skips or includes a node that %s', (_, state, fields, isSkipped) => {
    const [member] = besideOtherChanges(nodes(state), [open({ touched: [W1], ...fields })])

    expect(member?.whySkipped !== undefined).toBe(isSkipped)
  })
})
