import { describe, expect, it } from 'vitest'
import { whyUncleared } from '../../../../src/core/change/verdict.ts'
import { showChanges } from '../../../../src/core/change/view.ts'
import { nextBatch } from '../../../../src/core/choice/next-batch.ts'
import { planRollout } from '../../../../src/core/choice/plan.ts'
import type { RolloutFacts } from '../../../../src/core/choice/work.ts'
import { describeChange } from '../../../../src/core/description/describe.ts'
import { sayFinding } from '../../../../src/core/findings/finding.ts'
import type { GoalFacts } from '../../../../src/core/goals/goal.ts'
import { assessJob, jobRefusals } from '../../../../src/core/goals/job.ts'
import { task as goal } from '../../../../src/core/goals/task.ts'
import { START_POSITION } from '../../../../src/core/model/batch.ts'
import { type Change, type ChangeFailure, newChange } from '../../../../src/core/model/change.ts'
import type { MachineType } from '../../../../src/core/model/machine.ts'
import { keyOf } from '../../../../src/core/model/machine-key.ts'
import { type Member, nameOf } from '../../../../src/core/model/member.ts'
import type { Job, JobSpec } from '../../../../src/core/model/spec.ts'
import type { HostAnswer, Task } from '../../../../src/core/model/task.ts'
import { begun, kubeletBefore, sourcesOfTask } from '../../../../src/core/model/task-progress.ts'
import { waysOnOf } from '../../../../src/core/remedies/again.ts'
import { releaseDecision } from '../../../../src/core/safety/release.ts'
import { changedHost, suspectHosts } from '../../../../src/core/tasks/changed-hosts.ts'
import { goneBackWarnings } from '../../../../src/core/tasks/gone-back.ts'
import { openTaskRefusals } from '../../../../src/core/tasks/refusals.ts'
import { ACTED, aMachine, aNode, aRecord, aWorker, onHost, someFacts, withNeed } from '../../../support/builders.ts'

const TASK: Task = {
  name: 'own',
  path: '/own',
  reboot: 'ifRequired',
  timeoutSeconds: 60,
  kubernetesVersion: null,
  hash: 'a',
}
const CURRENT: HostAnswer = { kind: 'current', why: '' }
const OUTDATED: HostAnswer = { kind: 'outdated', why: 'old' }
const DAY_MS = 86_400_000
const FAILURE: ChangeFailure = {
  id: 'f1',
  type: 'SoakFailed',
  message: '',
  at: '',
  of: 'task',
  nodes: [],
  soakSeconds: null,
  gates: [],
}

function aHost(name: string, kubelet = '1.33.4'): Member {
  const role: MachineType = name.startsWith('c') ? 'control' : 'worker'
  const machine = aMachine(name, { id: `${role}/${name}`, host: onHost({ address: name, bootId: name, role }) })
  const node = aNode(name, { bootId: name, controlPlane: role === 'control', kubeletVersion: `v${kubelet}` })
  return withNeed({ pool: role, type: role, machine, node })
}

function anOpenTask(progress: Readonly<Record<string, string>>, more: Partial<Change> = {}): Change {
  const due = Object.entries(progress).map(([name, word]) => [keyOf(`worker/${name}`), word] as const)
  const touched = due.flatMap(([key, word]) => (word === 'due' ? [] : key))
  return {
    ...newChange('worker', 'task', ''),
    sources: sourcesOfTask(TASK, 'id-1'),
    due: Object.fromEntries(due),
    touched,
    ...more,
  }
}

interface Situation {
  readonly members?: readonly Member[]
  readonly answers?: Readonly<Record<string, HostAnswer>>
  readonly apiServers?: Readonly<Record<string, string>>
  readonly change?: Change
  readonly task?: Partial<Task>
  readonly job?: Job
  readonly only?: readonly string[]
  readonly withoutTask?: true
}

function seen(situation: Situation): { facts: GoalFacts & RolloutFacts; spec: JobSpec } {
  const { members = [aHost('w-1'), aHost('w-2')], answers = {}, apiServers = {}, change, only } = situation
  const job = { ...(!situation.withoutTask && { task: { ...TASK, ...situation.task } }), ...situation.job }
  const read = {
    answers: new Map(members.map(({ machine: { name } }) => [name, answers[name] ?? CURRENT])),
    apiServers: { own: new Map(Object.entries(apiServers)), any: 'v1.33.4' },
  }
  const facts = {
    ...someFacts(members, { only }),
    record: { value: aRecord({ cluster: 'prod' }) },
    signals: new Map(),
    changes: change ? [change] : [],
    machineGroups: [],
    nowMs: 30 * DAY_MS,
    ...(!job.hasBegun && { task: read }),
  }
  return { facts: { ...facts, ...assessJob(facts, { job, only }) }, spec: { job, only } }
}

function refusals(situation: Situation): string {
  const { facts, spec } = seen(situation)
  return [...jobRefusals(facts, spec, ''), ...openTaskRefusals(facts, spec)].map(sayFinding).join('\n')
}

describe('the hosts that get a task', () => {
  const asks = { ...CURRENT, reboot: { kind: 'yes' } } as const
  const failed = anOpenTask({ 'w-1': 'done' }, { failure: FAILURE })
  it.each<[string, Situation, string[]]>([
    ['none if all are current', {}, []],
    ['an outdated one', { answers: { 'w-2': OUTDATED } }, ['w-2']],
    ['one that asks for a reboot', { answers: { 'w-1': asks } }, ['w-1']],
    ['not such a host with reboot: never', { answers: { 'w-1': asks }, task: { reboot: 'never' } }, []],
    [
      'a begun one first, although it is current',
      { answers: { 'w-1': OUTDATED }, change: anOpenTask({ 'w-2': 'begun' }) },
      ['w-2', 'w-1'],
    ],
    [
      'one that only the host knows as unfinished',
      { answers: { 'w-1': OUTDATED, 'w-2': { ...CURRENT, isUnfinished: true } } },
      ['w-2', 'w-1'],
    ],
    ['not one that another tool has updated since', { change: anOpenTask({ 'w-1': 'done', 'w-2': 'due' }) }, []],
    [
      'only the stored ones after the start',
      { job: { hasBegun: true }, change: anOpenTask({ 'w-1': 'done', 'w-2': 'due' }) },
      ['w-2'],
    ],
    ['not a finished one after a failed soak', { change: failed }, []],
    ['such a host after an edit', { change: failed, task: { hash: 'b' } }, ['w-1']],
    [
      'not a finished one after an edit for another host',
      {
        change: anOpenTask({ 'w-1': 'done', 'w-2': 'begun' }, { failure: { ...FAILURE, nodes: ['w-2'] } }),
        task: { hash: 'b' },
      },
      ['w-2'],
    ],
    [
      'one with another version, although it is current',
      { members: [aHost('w-1'), aHost('w-2', '1.33.1')], task: { kubernetesVersion: '1.33.4' } },
      ['w-2'],
    ],
  ])('%s', (_, situation, names) => {
    const { groups } = planRollout(seen(situation).facts, START_POSITION)

    expect(groups.flatMap(({ works }) => works.map(({ member }) => nameOf(member)))).toEqual(names)
  })
})

describe('the id of the change', () => {
  const provenAt = (day: number): Change =>
    anOpenTask({ 'w-1': 'done' }, { provenAt: new Date(day * DAY_MS).toISOString() })
  it.each<[string, Situation, boolean]>([
    ['stays in a retry with edited files', { change: anOpenTask({ 'w-1': 'begun' }), task: { hash: 'b' } }, true],
    ['stays after a recent trial', { change: provenAt(28) }, true],
    ['is new after an old trial', { change: provenAt(2) }, false],
    ['is new if no host was touched', { change: anOpenTask({ 'w-1': 'due' }) }, false],
    ['is new for another task', { change: provenAt(28), task: { name: 'other' } }, false],
    ['is new for another version', { change: provenAt(28), task: { kubernetesVersion: '1.33.5' } }, false],
  ])('%s', (_, situation, isKept) => {
    const { facts, spec } = seen(situation)
    const ids = facts.pools.map((pool) => goal.wanted(facts, spec, pool)?.sources?.id)

    expect(new Set(ids)).toEqual(new Set([isKept ? 'id-1' : '19700131T000000000Z']))
  })
})

describe('an open task', () => {
  const unfinished = anOpenTask({ 'w-1': 'begun' })
  const failed = { ...unfinished, failure: FAILURE }
  const accepted = { ...unfinished, accepted: { failures: [], gates: [], machines: [keyOf('worker/w-1')] } }
  it.each<[string, Situation, RegExp]>([
    ['lets the same task continue', { change: failed }, /^$/],
    [
      'refuses a rollout for other nodes',
      { change: unfinished, job: { nodes: ['w-2'] } },
      /not finished on w-1. Include/,
    ],
    ['refuses a rollout for other pools', { change: failed, only: ['control'] }, /has failed .* on w-1/],
    ['lets the operator skip a host that has not failed', { change: unfinished, job: { skipNodes: ['w-1'] } }, /^$/],
    ['refuses to skip a failed host', { change: failed, job: { skipNodes: ['w-1'] } }, /noderoll accept prod f1/],
    ['refuses another task', { change: failed, task: { name: 'other' } }, /Run that task again/],
    ['refuses a reboot', { change: failed, withoutTask: true, job: { reboot: 'always' } }, /Run that task again/],
    ['refuses a release', { change: unfinished, withoutTask: true }, /Run that task again/],
    ['refuses nothing after its failure was accepted', { change: accepted, task: { name: 'other' } }, /^$/],
    ['refuses nothing after a trial', { change: anOpenTask({ 'w-1': 'done', 'w-2': 'due' }), withoutTask: true }, /^$/],
  ])('%s', (_, situation, text) => {
    expect(refusals(situation)).toMatch(text)
  })

  it.each([
    [
      'cannot be proven beside a skipped host on which apply has begun',
      unfinished,
      /begun on w-1, but is not finished/,
    ],
    ['can be proven beside a skipped host that it has not touched', anOpenTask({ 'w-1': 'due' }), /^$/],
    ['can be proven beside a skipped host that has finished', anOpenTask({ 'w-1': 'done' }), /^$/],
    ['can be proven beside a host whose failure was accepted', accepted, /^$/],
  ])('%s', (_, change, text) => {
    const { facts } = seen({ change, job: { hasBegun: true, skipNodes: ['w-1'] } })

    expect(whyUncleared(change, { ...facts, machines: [] }).join()).toMatch(text)
  })

  it('keeps its node cordoned after a power cut, although the node is Ready with a new boot id', () => {
    const marks = { ...ACTED, acting: { act: 'task', at: '', rollout: '', token: '' } }

    expect(releaseDecision(aNode('w-1', { bootId: 'b2', marks }), aHost('w-1').machine).kind).toBe('leave')
  })

  it("remembers the kubelet's first version in a retry", () => {
    expect(kubeletBefore(begun(begun('due', 'v1.33.4'), 'v1.34.3'))).toBe('v1.33.4')
  })
})

describe('a host that went back from an update', () => {
  const again = ['run', '--file', 'SPEC', '--exclude-package', 'zlib', '--strict']
  const change = anOpenTask({ 'w-1': 'done', 'w-2': 'due' }, { failure: FAILURE, again })
  const left = (name: string, version: string, id = 'id-1'): HostAnswer => ({
    ...CURRENT,
    reverted: [{ name, version, change: id }],
  })
  const gets = (to: string): HostAnswer => ({ ...OUTDATED, updates: [{ name: 'libc6', from: '1', to }] })
  const wentBack = { change, answers: { 'w-1': left('libc6', '2'), 'w-2': gets('2') } }
  const withoutHold = { change, answers: { 'w-1': { ...left('libc6', '2'), ...gets('2') } } }
  const failures = [{ id: 'f1', failure: '', by: '', reason: '', at: '' }]
  const boots: HostAnswer = { ...CURRENT, reboot: { kind: 'yes', nextKernel: '6.8.0-56' } }

  it.each<[string, Situation, RegExp]>([
    ['refuses that version', wentBack, /^w-1 went back from libc6 2, .* install on w-2.*exclude: \[libc6\].*accept/],
    ['refuses it after a trial', { ...wentBack, change: { ...change, failure: null } }, /\[libc6\].*--skip-node w-1/],
    ['refuses it for that host too', withoutHold, /install on w-1.*--node w-1/],
    ['gets it again by name', { ...withoutHold, job: { nodes: ['w-1'] } }, /^$/],
    ['refuses it for another named host', { ...wentBack, job: { nodes: ['w-1', 'w-2'] } }, /install on w-2/],
    ['allows a newer version', { change, answers: { ...wentBack.answers, 'w-2': gets('3') } }, /^$/],
    ['allows a rollout that leaves it out', { change, answers: { 'w-1': left('libc6', '2') } }, /^$/],
    [
      'does not count for a later change',
      { change, answers: { ...wentBack.answers, 'w-1': left('libc6', '2', 'id-0') } },
      /^$/,
    ],
    [
      'does not count after an acceptance',
      { ...wentBack, change: { ...change, failure: null, accepted: { ...change.accepted, failures } } },
      /^$/,
    ],
    [
      'refuses a kernel that others have installed',
      { change, answers: { 'w-1': left('kernel', '6.8.0-56'), 'w-2': boots } },
      /would start on w-2. Pin the old kernel on w-2/,
    ],
  ])('%s', (_, situation, text) => {
    expect(refusals(situation)).toMatch(text)
  })

  it('prints the last command with all exclusions, as the first remedy', () => {
    const { facts, spec } = seen({ ...wentBack, task: { exclude: ['zlib'] } })

    expect([...jobRefusals(facts, spec, '')][0]?.remedies?.[0]).toMatchObject({
      command: ['noderoll', 'run', '--file', 'SPEC', '--strict', '--exclude-package', 'zlib,libc6'],
      spec: { task: { path: '/own', exclude: ['libc6'] } },
    })
  })

  it.each([70, 200])('leaves out all packages if the names of %i do not fit into a command', (count) => {
    const names = Array.from({ length: count }, (_, at) => `libexample-${100 + at}`)
    const reverted = names.map((name) => ({ name, version: '2', change: 'id-1' }))
    const updates = names.map((name) => ({ name, from: '1', to: '2' }))
    const { facts, spec } = seen({ change, answers: { 'w-1': { ...OUTDATED, reverted, updates } } })

    expect([...jobRefusals(facts, spec, '')][0]?.remedies?.[0]).toMatchObject({
      text: expect.not.stringContaining('libexample'),
      command: ['noderoll', 'run', '--file', 'SPEC', '--strict', '--exclude-package', '*'],
      spec: { task: { exclude: ['*'] } },
    })
  })

  it.each([
    ['done', ['w-2']],
    ['due', []],
  ])('warns of another host that is %s: %j', (progress, names) => {
    const both = anOpenTask({ 'w-1': 'done', 'w-2': progress }, { failure: FAILURE })
    const { facts, spec } = seen({ change: both, answers: { 'w-1': left('libc6', '2') } })

    expect(goneBackWarnings(facts, spec).map(({ subject }) => subject)).toEqual(names)
  })
})

describe('a host that keeps its kernel', () => {
  const members = ['w-1', 'w-2', 'w-3'].map((name) => aHost(name))
  const pinned: HostAnswer = { ...OUTDATED, kernel: 'kept', reboot: { kind: 'yes', nextKernel: '1' } }
  const getsKernel = { 'w-1': pinned, 'w-2': { ...OUTDATED, kernel: 'new' } } as const
  const startsKernel = { 'w-1': pinned, 'w-2': { ...CURRENT, reboot: { kind: 'yes', nextKernel: '3' } } } as const
  const change = anOpenTask({ 'w-1': 'begun', 'w-2': 'due' })
  const turns = [{ at: '2027-01-01T00:00:00Z', machines: ['worker/w-2', 'worker/w-3'].map(keyOf) }]
  const afterTrial = anOpenTask({}, { turns })
  const stored = { ...change, oldKernels: [keyOf('worker/w-1')] }

  it.each<[string, Situation, string, boolean]>([
    ['goes after a host that installs a kernel', { answers: getsKernel }, 'w-2', false],
    ['goes after a host that starts a kernel', { answers: startsKernel }, 'w-2', false],
    ['is not the one host of a trial', { answers: getsKernel, job: { limit: 1 } }, 'w-2', false],
    ['goes last although it has waited longest', { answers: getsKernel, change: afterTrial }, 'w-2', false],
    ['keeps its place if no host gets a kernel', { answers: { 'w-1': pinned, 'w-2': OUTDATED } }, 'w-1', false],
    ['is no canary if it must go first', { answers: getsKernel, change }, 'w-1', true],
    [
      'is no canary after a failed soak',
      { answers: getsKernel, change: anOpenTask({ 'w-1': 'done' }, { failure: FAILURE }), job: { nodes: ['w-1'] } },
      'w-1',
      true,
    ],
    ['is no canary after the start either', { job: { hasBegun: true }, change: stored }, 'w-1', true],
    ['is a canary if no host gets a kernel now', { answers: { 'w-1': pinned }, change: stored }, 'w-1', false],
  ])('%s', (_, situation, first, isNoCanary) => {
    const next = nextBatch(seen({ members, ...situation }).facts, START_POSITION)
    const [node] = next.kind === 'batch' ? next.batch.nodes : []

    expect([node?.node, node?.isNoCanary ?? false]).toEqual([first, isNoCanary])
  })
})

it('warns only of an exclusion that matches no package on any host', () => {
  const answers = {
    'w-1': { ...CURRENT, unmatched: ['OpenSSL', 'nvidia-*'] },
    'w-2': { ...CURRENT, unmatched: ['OpenSSL'] },
  }
  const { facts, spec } = seen({ answers, task: { exclude: ['OpenSSL', 'nvidia-*', 'zlib'] } })

  expect([...goal.warnings(facts, { ...spec, pools: [] })].map(sayFinding)).toEqual([
    expect.stringMatching(/^task.exclude: no package matches OpenSSL;/),
  ])
})

describe('the hosts of a failed task', () => {
  const pod = { workload: 'a', pod: 'a', node: 'w-2', reason: '', uid: '', ranSeconds: 0 }
  it.each<[string, Partial<Change>, string, string[]]>([
    ['are all changed ones after a soak', {}, 'done', ['w-1', 'w-2']],
    ['begin with that of a failed pod', { failedPods: [pod] }, 'done', ['w-2', 'w-1']],
    ['are only the one whose step has failed', { failure: { ...FAILURE, nodes: ['w-2'] } }, 'begun', ['w-2']],
    ['are no unchanged one', {}, 'due', ['w-1']],
  ])('%s', (_, more, second, names) => {
    const change = anOpenTask({ 'w-1': 'done', 'w-2': second }, { failure: FAILURE, ...more })

    expect(suspectHosts(change, [aHost('w-1'), aHost('w-2')]).map(nameOf)).toEqual(names)
  })

  it('keep 20 packages, the upgraded ones first', () => {
    const added = Array.from({ length: 30 }, (_, at) => ({ name: `a${at}`, from: null, to: '1' }))
    const packages = [...added, { name: 'zlib', from: '1', to: '2' }]

    const { effect } = changedHost('w-1', { packages, unlistedPackages: 4, rebooted: true })

    expect(effect).toEqual({ packages: [packages[30], ...added.slice(0, 19)], unlistedPackages: 15 })
  })

  it('have one remedy for each way back, after the repair, and no undo', () => {
    const hosts = ['w-1', 'w-2'].map((name) =>
      changedHost(name, { waysBack: ['kernel', 'packages'].map((what) => ({ what, command: ['ssh', name, what] })) }),
    )
    const change = anOpenTask({ 'w-1': 'done' }, { failure: { ...FAILURE, hosts, unlistedHosts: 3 } })

    expect(waysOnOf('prod', showChanges([change], [aHost('w-1')]).openChanges ?? [])).toMatchObject([
      { text: expect.stringMatching(/^fix the cause/) },
      {
        text: expect.stringMatching(/kernel on w-1, w-2 .* 3 more/),
        command: ['ssh', 'w-1', 'kernel'],
        further: [['ssh', 'w-2', 'kernel']],
      },
      { command: ['ssh', 'w-1', 'packages'] },
      { kind: 'accept' },
    ])
  })
})

describe('a task that installs a version of Kubernetes', () => {
  const cluster = (control: string, worker: string): Member[] => [
    ...['c-1', 'c-2', 'c-3'].map((name) => aHost(name, control)),
    aHost('w-1', worker),
  ]
  const to = (kubernetesVersion: string, more: Situation = {}): Situation => ({
    members: cluster('1.33.4', '1.33.4'),
    task: { kubernetesVersion },
    ...more,
  })
  const FIRST = /worker must not get 1\.34\.3 while an API server has 1\.33\.4/
  it.each<[string, Situation, RegExp]>([
    ['may go to the next minor version', to('1.34.3'), /^$/],
    ['may go to a later patch version', to('1.33.10'), /^$/],
    ['may begin with one control node', to('1.34.3', { job: { limit: 1 } }), /^$/],
    ['may change only the control nodes', to('1.34.3', { only: ['control'] }), /^$/],
    [
      'may change the workers afterwards',
      to('1.34.3', { members: cluster('1.34.3', '1.32.1'), only: ['worker'] }),
      /^$/,
    ],
    ['must not skip a minor version', to('1.35.0'), /c-1, c-2, c-3: .*upgrade to 1\.34 first/],
    ['may take a worker back by a patch version', to('1.33.3', { job: { nodes: ['w-1'] } }), /^$/],
    ['must not take a worker back by a minor version', to('1.32.9', { job: { nodes: ['w-1'] } }), /w-1: .*downgrade/],
    ['must not go back', to('1.33.3'), /downgrade/],
    [
      'must not go back after a half-done upgrade',
      to('1.33.4', { apiServers: { 'c-1': 'v1.34.3' } }),
      /c-1: .*downgrade/,
    ],
    ['must not begin with the pool of workers', to('1.34.3', { only: ['worker'] }), FIRST],
    ['must not begin with a named worker', to('1.34.3', { job: { nodes: ['c-1', 'w-1'] } }), FIRST],
    ['must not skip a control node', to('1.34.3', { job: { skipNodes: ['c-2'] } }), FIRST],
    ['must not go past the only control node', to('1.34.3', { members: [aHost('c-1'), aHost('w-1')] }), FIRST],
    ['must not go past a control plane that others manage', to('1.34.3', { members: [aHost('w-1')] }), FIRST],
    [
      "trusts a control node's API server more than its kubelet",
      to('1.34.3', { members: cluster('1.34.3', '1.33.4'), only: ['worker'], apiServers: { 'c-3': 'v1.33.4' } }),
      FIRST,
    ],
    [
      'must not leave a kubelet behind',
      to('1.34.3', { members: cluster('1.33.4', '1.30.9') }),
      /w-1: .*to 1\.31 first/,
    ],
  ])('%s', (_, situation, text) => {
    expect(refusals(situation)).toMatch(text)
  })

  it('takes the control nodes first and alone, and says that it cannot be undone', () => {
    const { facts, spec } = seen(to('1.34.3'))

    expect(planRollout(facts, START_POSITION).groups).toMatchObject([
      { pool: 'control', atOnce: 1 },
      { pool: 'worker' },
    ])
    expect(describeChange(facts, planRollout(facts, START_POSITION).groups, spec.job).irreversible).toEqual([
      'kubernetes',
    ])
  })
})

it('refuses a task for the machines of a cloud', () => {
  expect(refusals({ members: [aWorker('w-1')] })).toContain('use the provider ssh')
})
