import { describe, expect, it } from 'vitest'
import { nextBatch } from '../../../../src/core/choice/next-batch.ts'
import { undoMachine } from '../../../../src/core/marks/undo.ts'
import { START_POSITION } from '../../../../src/core/model/batch.ts'
import type { HostFacts, Machine, MachineType } from '../../../../src/core/model/machine.ts'
import type { Member } from '../../../../src/core/model/member.ts'
import { holdups } from '../../../../src/core/safety/preflight.ts'
import { clusterVersions } from '../../../../src/core/strategies/services/cluster-versions.ts'
import { type HealthySince, judgeHealth } from '../../../../src/core/strategies/services/health.ts'
import { batchSizes, hostsAtOnce } from '../../../../src/core/strategies/services/serial.ts'
import { skewProblems } from '../../../../src/core/strategies/services/version-skew.ts'
import { services } from '../../../../src/core/strategies/services.ts'
import {
  ACTED,
  aBatch,
  aBatchNode,
  aMember,
  aNode,
  aPool,
  FAILED,
  OLD_KUBELET,
  onHost,
  someFacts,
} from '../../../support/builders.ts'
import { next } from '../choice/next-batch-words.ts'

function aHost(role: MachineType, name: string, host: Partial<HostFacts> = {}, changes: Partial<Machine> = {}): Member {
  const machine = { id: `${role}/${name}`, host: onHost({ role, behind: [OLD_KUBELET], ...host }), ...changes }
  return aMember(role, name, role === 'worker' ? { machine } : { machine, node: null })
}

describe('KTRW-02 serial', () => {
  it.each([
    [3, [1], [1, 1, 1]],
    [7, ['50%'], [3, 3, 1]],
    [20, ['5%'], Array(20).fill(1)],
    [10, [1, 5, '20%'], [1, 5, 2, 2]],
  ])('%i hosts with serial %j', (hosts, serial, sizes) => {
    expect(batchSizes(hosts, serial)).toEqual(sizes)
  })

  it.each([
    ['etcd keeps its quorum', 'etcd', 3, '100%', 1],
    ['etcd keeps its quorum', 'etcd', 5, '100%', 2],
    ['one API server stays up', 'control', 3, '100%', 2],
    ['one node stays up', 'worker', 3, '100%', 2],
  ] as const)('%s: %s, %i hosts', (_, type, hosts, serial, count) => {
    const found = hostsAtOnce(type, hosts, 0, [serial])
    expect(found.count).toBe(count)
    expect(found.clamped).toContain(`${count} of ${hosts} hosts at a time instead of ${hosts}`)
  })

  it('takes more hosts at a time after the first batch is done', () => {
    const counts = [0, 1, 5, 6].map((done) => hostsAtOnce('worker', 10, done, [1, 5, '20%']).count)
    expect(counts).toEqual([1, 5, 5, 2])
  })
})

describe('the next hosts', () => {
  const pools = ['etcd', 'control', 'worker'].map((name) => aPool(name, { type: name as MachineType }))
  const nextOf = (members: readonly Member[]) => next(someFacts(members, { pools }))

  it('KTRW-04 updates etcd first, then the control plane, then the nodes', () => {
    const all = ['worker', 'control', 'etcd'].flatMap((role) =>
      [1, 2, 3].map((at) => aHost(role as MachineType, `h-${at}`)),
    )
    const done = (types: readonly string[]) =>
      all.map((one) => (types.includes(one.type) ? aHost(one.type, one.machine.name, { behind: [] }) : one))
    expect(nextOf(all)).toBe('h-1 roll')
    expect(
      [all, done(['etcd']), done(['etcd', 'control'])].map((members) => {
        const facts = someFacts(members, { pools })
        const { count } = services.limitOf(facts, START_POSITION, 'worker')
        return services.choose(members, facts, START_POSITION, count).length
      }),
    ).toEqual([1, 1, 1])
    expect(nextOf(done(['etcd', 'control', 'worker']))).toBe('done')
  })

  it('KTRW-08 updates two of five etcd hosts together if serial allows it', () => {
    expect(nextOf([1, 2, 3, 4, 5].map((at) => aHost('etcd', `e-${at}`, { serial: ['100%'] })))).toBe(
      'e-1 roll, e-2 roll',
    )
  })

  it('KTRW-08 tells each host of a batch which other hosts leave at the same time', () => {
    const members = [1, 2, 3, 4, 5].map((at) => aHost('etcd', `e-${at}`, { serial: ['100%'] }))
    const answer = nextBatch(someFacts(members, { pools }), START_POSITION)
    expect(answer).toMatchObject({ batch: { nodes: [{ besides: ['e-2'] }, { besides: ['e-1'] }] } })
  })

  it('KTRW-08 updates the API servers of two hosts, although these hosts also run the only two etcd members', () => {
    const etcd = ['cp-1', 'cp-2'].map((name) => aHost('etcd', name, { behind: [] }))
    const control = ['cp-1', 'cp-2'].map((name) => aHost('control', name))
    expect(nextOf([...etcd, ...control])).toBe('cp-1 roll')
  })

  it('KTRW-08 does not count the Node of the only control-plane host as a second API server', () => {
    const etcd = [1, 2, 3].map((at) => aHost('etcd', `e-${at}`, { behind: [] }))
    const node = aNode('cp-1', { controlPlane: true })
    expect(nextOf([...etcd, { ...aHost('control', 'cp-1.example.org'), node }])).toBe('done')
  })

  it('KTRW-10 waits for a host that does not respond, after the others, and reports why', () => {
    const off = aHost('worker', 'w-1', {}, { power: 'unknown', whyUnknown: 'could not connect to w-1' })
    expect(nextOf([off, aHost('worker', 'w-2')])).toBe('w-2 roll')
    expect(nextOf([off, aHost('worker', 'w-2', { behind: [] })])).toContain('could not connect to w-1')
  })

  it('first finishes an update that an earlier rollout has not verified', () => {
    const unverified = aHost('worker', 'w-2', {}, { operation: 'the update of kubelet is not verified' })
    expect(nextOf([aHost('worker', 'w-1'), unverified])).toBe('recovery w-2 roll')
  })

  it('KTRW-04 recovers a host only after the earlier roles, and not in an excluded role', () => {
    const stopped = aHost('worker', 'w-2', {}, { operation: 'unfinished update (kube-proxy is not running)' })
    const control = (behind: HostFacts['behind']) => [1, 2, 3].map((at) => aHost('control', `cp-${at}`, { behind }))
    const [before = [], after = []] = [[OLD_KUBELET], []].map((behind) => [
      ...control(behind),
      aHost('worker', 'w-1'),
      stopped,
    ])
    const facts = { members: before, outsiders: [], apiServers: {} }

    expect([nextOf(before), nextOf(after)]).toEqual(['cp-1 roll', 'recovery w-2 roll'])
    expect(holdups(aBatch(before.slice(0, 1)), facts, { tolerateUnready: 0, startStopped: true }).join()).not.toContain(
      'w-2',
    )
    expect(nextBatch(someFacts(after, { pools, only: ['control'] }), START_POSITION)).toMatchObject({
      kind: 'done',
      view: { skipped: [{ name: 'w-2', why: expect.stringContaining('does not include pool worker') }] },
    })
  })

  it('verifies an unconfirmed update before it installs the next release', () => {
    const members = [1, 2, 3].map((at) => aHost('etcd', `e-${at}`, { isUnconfirmed: at === 2 }))
    expect(nextBatch(someFacts(members, { pools }), START_POSITION)).toMatchObject({
      batch: { nodes: [{ machineName: 'e-2', how: 'return', wants: { anyModel: true } }] },
    })
  })

  it('names the setting that lets a release repair nodes that are not Ready', () => {
    const members = ['w-1', 'w-2', 'w-3'].map((name) => ({
      ...aHost('worker', name),
      node: aNode(name, { ready: 'unknown' }),
    }))
    const why = (tolerateUnready: number) =>
      holdups(
        aBatch(members.slice(0, 1)),
        { members, outsiders: [], apiServers: {} },
        { tolerateUnready, startStopped: true },
      )
    expect(why(0).join()).toContain('preflight.tolerateUnready to 3')
    expect(why(3)).toEqual([])
  })

  it('only uncordons a node that is up to date, but still has annotations of an earlier rollout', () => {
    const members = [ACTED, FAILED].map((marks, at) => {
      const host = aHost('worker', `w-${at + 1}`, { behind: [] })
      return { ...host, node: host.node === null ? null : { ...host.node, unschedulable: true, marks } }
    })
    expect(nextOf(members)).toBe('recovery w-1 return, w-2 return')
  })
})

it.each([
  ['restored', null],
  ['acted', 'the update of etcd is not verified'],
])('K1 counts a host without a Node as %s if its operation is %s', (kind, operation) => {
  const member = aHost('etcd', 'e-1', {}, { operation })
  expect(undoMachine(member.machine, aBatchNode(member))).toMatchObject({ kind })
})

describe('version skew', () => {
  const one = (service: string, now: string | null, wanted: string | null) => ({
    machine: service,
    service,
    now,
    wanted,
  })

  it.each([
    ['etcd 3.4 → 3.6 skips a minor version; upgrade to 3.5 first', [one('etcd', '3.4.1', '3.6.0')]],
    ['etcd 3.5 → 3.4 is a downgrade, which etcd does not support', [one('etcd', '3.5.1', '3.4.0')]],
    [
      'kubelet 1.32 would be newer than an API server (1.31); upgrade the API servers first',
      [one('kube-apiserver', 'v1.31.0', null), one('kubelet', 'v1.31.0', 'v1.32.0')],
    ],
    [
      'API server 1.34 does not support kubelet 1.30; upgrade kubelet to 1.31 first',
      [one('kube-apiserver', 'v1.33.0', 'v1.34.0'), one('kubelet', 'v1.30.9', 'v1.34.0')],
    ],
    [
      null,
      [
        one('kube-apiserver', 'v1.31.0', 'v1.32.0'),
        one('kube-scheduler', 'v1.31.0', 'v1.32.0'),
        one('kubelet', 'v1.29.0', null),
      ],
    ],
    [
      'API server 1.21 does not support kubelet 1.18; upgrade kubelet to 1.19 first',
      [one('kube-apiserver', '1.20.6', '1.21.14'), one('kubelet', '1.18.0', null)],
    ],
    [
      'API server 1.34 does not support kubelet 1.30; install 1.31 or newer',
      [one('kube-apiserver', '1.34.0', null), one('kubelet', '1.34.0', '1.30.0')],
    ],
    [null, [one('kube-apiserver', '1.34.0', null), one('kubelet', '1.30.0', '1.31.0')]],
    [null, [one('etcd', null, '3.6.0')]],
  ])('%s', (why, versions) => {
    expect(skewProblems(versions).map((problem) => problem.why)).toEqual(why === null ? [] : [why])
  })
})

describe('the versions of the whole cluster', () => {
  const running = (service: string, now: string | null) => ({
    versions: [{ service, now, wanted: '1.31.0' }],
  })
  const control = [1, 2, 3].map((at) => aHost('control', `cp-${at}`, running('kube-apiserver', '1.30.0')))
  const worker = (now: string | null) => aHost('worker', 'w-1', running('kubelet', now))
  const [NEWER, OLDER] = ['kubelet 1.31 would be newer', 'does not support kubelet 1.27']

  it.each([
    ['an upgrade of all roles', [...control, worker('1.30.0')], [], undefined, []],
    ['no host runs an API server', [worker('1.30.0')], [], undefined, [NEWER]],
    ['a host does not respond', [worker(null)], [], undefined, [NEWER]],
    ['the only API server is skipped', [...control.slice(0, 1), worker('1.30.0')], [], undefined, [NEWER]],
    ['the API servers are excluded', [...control, worker('1.30.0')], [], ['worker'], [NEWER]],
    ['an old kubelet is excluded', [...control, worker('1.27.0')], [], ['control'], [OLDER]],
    ['an old kubelet is in no pool', control, [aNode('x', { kubeletVersion: 'v1.27.3' })], undefined, [OLDER]],
  ])('%s', (_, members, outsiders, only, refusals) => {
    const problems = skewProblems(clusterVersions({ members, outsiders }, only, 'v1.30.0'))
    expect(problems.map(({ why }) => why)).toEqual(refusals.map((why) => expect.stringContaining(why)))
  })
})

describe('KTRW-06, B29 the health of a service', () => {
  const timing = { delaySeconds: 5, intervalSeconds: 1, timeoutSeconds: 30, periodSeconds: 15 }

  /** Checks the service once a second. `bad` returns the problem, or null. Returns the result and its time. */
  function judge(bad: (at: number) => string | null, runOf: (at: number) => string = () => 'run-1'): string {
    let healthy: HealthySince | null = null
    for (let at = timing.delaySeconds; ; at++) {
      const verdict = judgeHealth(timing, healthy, { run: runOf(at), why: bad(at), at })
      if (verdict.kind !== 'again') return `${verdict.kind} at ${at} s`
      healthy = verdict.healthy
    }
  }

  it.each([
    ['is healthy after 15 good seconds', () => null, 'healthy at 20 s'],
    ['starts the period again after a failed check', (at: number) => (at === 18 ? 'down' : null), 'healthy at 34 s'],
    ['ends at the time limit', () => 'down', 'tooLate at 30 s'],
  ])('%s', (_, bad, end) => {
    expect(judge(bad)).toBe(end)
  })

  it('KTRW-06 starts the period again if the service has restarted', () => {
    expect(
      judge(
        () => null,
        (at) => (at < 12 ? 'run-1' : 'run-2'),
      ),
    ).toBe('healthy at 27 s')
  })
})
