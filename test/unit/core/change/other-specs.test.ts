import { describe, expect, it } from 'vitest'
import { changesOfJob } from '../../../../src/core/change/of-job.ts'
import { otherChangeRefusals, removedChangeRefusals, reservedPools } from '../../../../src/core/change/other-specs.ts'
import type { ChangeKind } from '../../../../src/core/model/change.ts'
import type { Job, RolloutSpec } from '../../../../src/core/model/spec.ts'
import type { Task } from '../../../../src/core/model/task.ts'
import { onHost } from '../../../support/builders.ts'
import { HOLDER, NOW, specOf } from './attempts.ts'
import {
  ACCEPTANCE,
  APPROVAL,
  APPROVAL_STAGE,
  accepting,
  aGate,
  type Fields,
  factsOf,
  failed,
  HOOKS,
  NIGHTS,
  nodes,
  open,
  PLAIN_STAGE,
  RESIZE,
  ruled,
  SOAK_STAGE,
  type State,
  staged,
  W1,
  W2,
  W3,
} from './changes.ts'

const TOUCHED = { touched: [W1] }
const WINDOWS = ruled({ windows: [NIGHTS] })
const ACCEPTED = accepting({ failures: [ACCEPTANCE] })
const waysOf = (refusals: ReturnType<typeof otherChangeRefusals>): string[] =>
  [...refusals].map(({ remedies = [] }) => remedies.map(({ kind }) => kind).join(' '))

describe('the spec of other pools', () => {
  const pool = (name: string) => ({ type: 'worker' as const, select: { labels: { pool: name } } })
  const SPEC = specOf({ pools: { gpu: pool('gpu'), db: pool('db') } })

  it.each<[string, Fields, ChangeKind, boolean]>([
    ['has failed', failed(), 'settings', true],
    ['has failed, for a reboot', failed(), 'reboot', true],
    ['has failed under this very spec', { ...failed(), specPools: ['gpu', 'db'] }, 'settings', false],
    ['has failed in a pool that it names', { ...failed(), pool: 'gpu' }, 'settings', false],
    ['has no rules', TOUCHED, 'settings', false],
    ['needs an approval', ruled({ stages: [APPROVAL_STAGE] }), 'settings', true],
    ['needs a soak', ruled({ stages: [SOAK_STAGE, PLAIN_STAGE] }), 'settings', true],
    [
      'has passed its soak',
      { ...ruled({ stages: [SOAK_STAGE, PLAIN_STAGE] }), ...staged({ index: 1 }) },
      'settings',
      false,
    ],
    ['has windows', WINDOWS, 'settings', true],
    ['has gates', ruled({ gates: [aGate('a')] }), 'settings', true],
    ['has hooks', ruled({ hooks: HOOKS }), 'settings', true],
    ['was accepted', ACCEPTED, 'settings', true],
    ['was accepted, for a replacement', ACCEPTED, 'replace', true],
    ['was accepted, for a reboot', ACCEPTED, 'reboot', false],
    ['is an accepted reboot, for a replacement', { ...ACCEPTED, kind: 'reboot' }, 'replace', false],
    ['was accepted and undone', { ...ACCEPTED, isUndone: true }, 'settings', false],
    ['was interrupted, for a reboot', TOUCHED, 'reboot', true],
    ['is a proven trial, for a reboot', { ...TOUCHED, ...WINDOWS, provenAt: NOW }, 'reboot', false],
  ])('skips or rolls a pool whose change %s', (_, fields, kind, isSkipped) => {
    expect([...reservedPools([open(fields)], nodes({}), kind, SPEC).keys()]).toEqual(isSkipped ? ['worker'] : [])
  })

  it.each<[string, Partial<RolloutSpec>, State]>([
    ['it names no pools', { pools: [] }, {}],
    ['it leaves that pool out', { only: ['gpu'] }, {}],
    ['it is for hosts', {}, { machine: { host: onHost() } }],
  ])('gets no warning about a failed pool if %s', (_, spec, state) => {
    expect(reservedPools([open(failed())], nodes(state, {}), 'settings', { ...SPEC, ...spec }).size).toBe(0)
  })
})

describe('the refusal of a job beside another change, and its ways out', () => {
  it.each<[string, ChangeKind, Fields, string[]]>([
    ['a reboot after a failed resize', 'reboot', { settings: RESIZE, ...failed() }, ['repair skip undo accept']],
    [
      'a reboot after a failed undo',
      'reboot',
      { settings: RESIZE, isUndone: true, ...failed() },
      ['repair skip accept'],
    ],
    ['a reboot after a failure within windows', 'reboot', { ...WINDOWS, ...failed() }, ['repair skip']],
    ['a reboot after an interruption within windows', 'reboot', { ...WINDOWS, ...TOUCHED }, ['retry skip']],
    ['a reboot after an interruption without rules', 'reboot', TOUCHED, []],
    ['a reboot after a proven trial', 'reboot', { ...WINDOWS, ...TOUCHED, provenAt: NOW }, []],
    ['a reboot beside stored settings', 'reboot', WINDOWS, []],
    ['a replacement, which would spread them', 'replace', WINDOWS, ['retry']],
    ['a reboot that has taken a failure over', 'reboot', { kind: 'reboot', ...failed() }, []],
    ['a reboot whose failure a resize has taken over', 'reboot', failed({ of: 'reboot' }), []],
    ['a reboot of another pool', 'reboot', { pool: 'gpu', ...failed() }, []],
    [
      'a reboot after a failed task, which has its own check',
      'reboot',
      { kind: 'task', ...failed({ of: 'task' }) },
      [],
    ],
    [
      'a task after a failed reboot',
      'task',
      { kind: 'reboot', ...WINDOWS, ...failed({ of: 'reboot' }) },
      ['repair accept'],
    ],
    ['a task after an interrupted reboot', 'task', { kind: 'reboot', ...WINDOWS, ...TOUCHED }, []],
  ])('for %s', (_, kind, fields, ways) => {
    expect(waysOf(otherChangeRefusals(factsOf(nodes({}), [open(fields)]), kind, { only: ['worker'] }))).toEqual(ways)
  })

  it.each<[string, Fields, string[]]>([
    ['has failed', { settings: RESIZE, ...failed() }, ['repair undo']],
    ['is a proven trial', { ...TOUCHED, provenAt: NOW }, []],
    ['has not begun', {}, []],
  ])('for the removal of a pool whose change %s', (_, fields, ways) => {
    const facts = factsOf(nodes({}), [open(fields), open({ pool: 'gpu', ...failed() })])

    expect(waysOf(removedChangeRefusals(facts, { job: { removePools: ['worker'] } }))).toEqual(ways)
  })
})

describe('a job for named nodes', () => {
  const task: Task = { name: 'patch', path: null, reboot: 'never', timeoutSeconds: 1, kubernetesVersion: null }
  const PATCH: Fields = { kind: 'task', sources: { task: 'patch' } }
  const HALF_DONE = { ...PATCH, due: { [W1]: 'begun', [W2]: 'due' } }
  const FAILED_REBOOT: Fields = { kind: 'reboot', ...failed({ of: 'reboot' }) }

  it.each<[string, Job, Fields, boolean]>([
    ['a reboot beside a failed resize', { reboot: 'always' }, failed(), false],
    ['a replacement beside a failed resize', { reboot: 'replace' }, failed(), true],
    ['a resize beside a failed resize', {}, failed(), true],
    ['a reboot after a failed reboot', { reboot: 'always' }, FAILED_REBOOT, true],
    ['a task with reboots after a failed reboot', { task: { ...task, reboot: 'always' } }, FAILED_REBOOT, true],
    ['a task without reboots after a failed reboot', { task }, FAILED_REBOOT, false],
    ['a task that has failed before', { task }, { ...PATCH, ...failed() }, true],
    ['a task after another one has failed', { task }, { ...PATCH, sources: { task: 'other' }, ...failed() }, false],
    ['a task that is half done on a host', { task }, HALF_DONE, true],
    ['a task whose half-done host was accepted', { task }, { ...HALF_DONE, ...accepting({ machines: [W1] }) }, false],
    ['a running task and its own change', { task, hasBegun: true, isNamed: true }, { ...PATCH, rollout: HOLDER }, true],
    ['a running task and another change', { task, hasBegun: true, isNamed: true }, HALF_DONE, false],
  ])('answers for the open change or not: %s', (_, job, fields, answers) => {
    const found = changesOfJob(factsOf(nodes({}), [open(fields)], { rollout: HOLDER }), {
      job: { ...job, nodes: ['w-1'] },
    })

    expect([found.changes.length, found.otherChanges.length]).toEqual(answers ? [1, 0] : [0, 1])
  })

  it('passes neither its approval nor its remaining nodes to a job for other nodes', () => {
    const change = open({
      kind: 'reboot',
      named: 'others',
      touched: [W1],
      due: { [W1]: 'b0', [W2]: 'b0', [W3]: 'b0' },
      approvals: [APPROVAL],
      ...staged({ index: 1, isApproved: true, machines: [W1] }),
    })

    expect(
      changesOfJob(factsOf(nodes({}, {}, {}), [change]), specOf({ reboot: true, nodes: ['w-3'] })).changes,
    ).toEqual([
      { ...change, named: 'w-3', due: { [W1]: 'b0', [W3]: 'b1' }, approvals: [], ...staged({ machines: [W1] }) },
    ])
  })
})
