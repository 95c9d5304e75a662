import { describe, expect, it } from 'vitest'
import { countPools, nextBatch } from '../../../../src/core/choice/next-batch.ts'
import { planRollout } from '../../../../src/core/choice/plan.ts'
import { membership } from '../../../../src/core/cluster/membership.ts'
import { assessJob } from '../../../../src/core/goals/job.ts'
import { unknownHosts } from '../../../../src/core/hosts/host-problems.ts'
import { type BatchNode, START_POSITION } from '../../../../src/core/model/batch.ts'
import type { HostFacts, Machine, MachineType } from '../../../../src/core/model/machine.ts'
import type { NodeRecord } from '../../../../src/core/model/node.ts'
import type { Job } from '../../../../src/core/model/spec.ts'
import { effectivePools, poolsInForce, withRolePools } from '../../../../src/core/pools/settings.ts'
import { whyUnhealthy } from '../../../../src/core/safety/health.ts'
import { quorumHoldups } from '../../../../src/core/safety/preflight.ts'
import {
  ACTED,
  aMachine,
  aNode,
  aRecord,
  aVoter,
  etcdOf,
  FAILED,
  OLD_KUBELET,
  onHost,
  someFacts,
} from '../../../support/builders.ts'

const CONTROL = ['c-1', 'c-2', 'c-3']
const PODS = { servers: { etcd: 'withNode', apiServer: 'withNode' } } as const
const SERVICES = { servers: { etcd: 'service', apiServer: 'service' } } as const
const OLD = { behind: [OLD_KUBELET], updatesNode: true } as const
const OK = { kind: 'ok' } as const

function hosts(role: MachineType, names: readonly string[], host: Partial<HostFacts> = {}): Machine[] {
  return names.map((name) =>
    aMachine(name, {
      id: `${role}/${name}`,
      providerId: null,
      host: onHost({ role, address: name, bootId: name, serial: ['100%'], ...host }),
    }),
  )
}

/** Each host has a Node. */
function clusterOf(machines: Machine[], ofNodes: Record<string, Partial<NodeRecord>> = {}, job: Job = {}) {
  const names = [...new Set(machines.map(({ name }) => name))]
  const nodes = names.map((name) => aNode(name, { bootId: name, ...ofNodes[name] }))
  const [asked, value] = [withRolePools([], machines), aRecord()]
  const found = membership(poolsInForce(asked, value), nodes, machines)
  const pools = effectivePools(asked, value, found.members)
  const more = { nodes, pools, record: { value }, signals: new Map(), changes: [], machineGroups: [], nowMs: 0 }
  const facts = { ...someFacts([]), ...found, ...more }
  return { ...facts, ...assessJob(facts, { job }) }
}

function firstOf(cluster: ReturnType<typeof clusterOf>): readonly BatchNode[] {
  const next = nextBatch(cluster, START_POSITION)
  return next.kind === 'batch' ? next.batch.nodes : []
}

describe('a host that runs etcd and an API server', () => {
  const workers = hosts('worker', ['a-1', 'a-2'], OLD)
  const labelled = Object.fromEntries(CONTROL.map((name) => [name, { controlPlane: true }]))
  const inNodes = (host: Partial<HostFacts>) => hosts('worker', CONTROL, { ...OLD, ...host })

  it.each<[string, Machine[], Record<string, Partial<NodeRecord>>?, Job?]>([
    ['in masters and nodes', [...hosts('control', CONTROL, PODS), ...inNodes(PODS)]],
    ['in nodes only', inNodes(PODS)],
    ['in nodes only, as services', inNodes(SERVICES)],
    ['in nodes only, as k3s', inNodes({}), labelled],
    ['in nodes only, for a reboot', inNodes(PODS), {}, { reboot: 'always' }],
    ['in masters only', hosts('control', CONTROL, { ...OLD, ...PODS })],
    ['in etcd and masters', [...hosts('etcd', CONTROL, PODS), ...hosts('control', CONTROL, { ...OLD, ...PODS })]],
  ])('KTRW-08 goes alone, after the quorum check: %s', (_, machines, nodes, job) => {
    const cluster = clusterOf([...workers, ...machines], nodes, job)
    const first = firstOf(cluster)
    const holdups = (third: 'healthy' | 'unhealthy') => {
      const etcd = etcdOf(['c-1', 'c-2', aVoter('c-3', { health: third })])
      return quorumHoldups(first, { ...cluster, etcd, etcdReady: OK, apiServers: { 'c-2': OK } })
    }

    expect(cluster.problems).toEqual([])
    expect(first).toMatchObject([{ node: 'c-1', type: 'control', etcdMember: true }])
    expect(holdups('healthy')).toEqual([])
    expect(holdups('unhealthy')).toEqual([expect.stringContaining('etcd needs 2 of 3 voters')])
    expect(planRollout(cluster, START_POSITION).groups.map(({ atOnce, works }) => [atOnce, works.length])[0]).toEqual([
      1, 3,
    ])
  })

  it('KTRW-04 gets its kubelet after the API servers', () => {
    const api = hosts('control', CONTROL, { ...SERVICES, behind: [OLD_KUBELET] })

    expect(firstOf(clusterOf([...inNodes(SERVICES), ...api]))).toMatchObject([
      { machineId: 'control/c-1', node: 'c-1' },
      { machineId: 'control/c-2', node: 'c-2' },
    ])
  })

  it.each([
    ['gets a kubelet if they are services', SERVICES, ['worker/c-1']],
    ['gets no kubelet if they are static pods', PODS, []],
  ])('as the only one %s', (_, servers, ids) => {
    const machines = [...hosts('control', ['c-1'], servers), ...hosts('worker', ['c-1'], { ...OLD, ...servers })]

    expect(firstOf(clusterOf(machines)).map(({ machineId }) => machineId)).toEqual(ids)
  })
})

describe('the Node of a host', () => {
  it('counts for the health of a host in masters only', () => {
    const cluster = clusterOf(hosts('control', CONTROL), { 'c-3': { ready: 'notReady' } })

    expect(whyUnhealthy(cluster, null)).toEqual(['node c-3 is not ready'])
    expect(countPools(cluster)).toMatchObject([{ pool: 'control', unavailable: 1 }])
  })

  const broken = { 'c-1': { ready: 'notReady', unschedulable: true, marks: FAILED } } as const
  it.each<[string, Partial<HostFacts>, Partial<HostFacts>, object]>([
    ['goes to the role that repairs its kubelet', OLD, {}, { machineId: 'control/c-1', how: 'roll', node: 'c-1' }],
    ['does not fail a role that cannot repair it', { behind: [OLD_KUBELET] }, OLD, { role: 'control', node: null }],
  ])('is broken, and %s', (_, control, worker, expected) => {
    const machines = [...hosts('control', CONTROL, { ...control, serial: [1] }), ...hosts('worker', CONTROL, worker)]

    expect(firstOf(clusterOf(machines, broken))).toMatchObject([expected])
  })
})

it.each<[string, Partial<NodeRecord>, Job, boolean, number]>([
  ['is refused', {}, {}, false, 1],
  ['may still be starting after a change', { marks: ACTED }, {}, false, 0],
  ['can be skipped by a reboot', {}, { skipNodes: ['w-1'] }, false, 0],
  ['cannot be skipped by a release, which goes to all hosts', {}, { skipNodes: ['w-1'] }, true, 1],
])('a host that noderoll cannot read %s', (_, node, job, needsAll, count) => {
  const off = aMachine('w-1', { providerId: null, power: 'unknown', whyUnknown: 'no route', host: onHost() })

  expect(unknownHosts(clusterOf([off], { 'w-1': node }, job), needsAll)).toHaveLength(count)
})

it.each([
  [true, ['w-1', 'w-2'], []],
  [false, ['w-1'], ['w-2']],
])('the error names the fields with the addresses only if no host answers: %s', (names, silent, others) => {
  const off = hosts('worker', silent, { isUnreachable: true }).map((one): Machine => ({ ...one, power: 'unknown' }))
  const [problem] = unknownHosts(clusterOf([...off, ...hosts('worker', others)]), false)

  expect(problem?.fix.includes('machines.nodes')).toBe(names)
})
