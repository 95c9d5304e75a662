import type { RolloutFacts } from '../../src/core/choice/work.ts'
import { needOf } from '../../src/core/goals/need.ts'
import type { Baseline, Batch, BatchJob, BatchNode, How } from '../../src/core/model/batch.ts'
import type { Difference } from '../../src/core/model/difference.ts'
import type { EtcdMember, EtcdView } from '../../src/core/model/etcd.ts'
import {
  type AffinityGroup,
  type GroupFacts,
  type HostFacts,
  type Machine,
  type MachineType,
  reportedBehind,
  usualStrategy,
} from '../../src/core/model/machine.ts'
import {
  type AttemptMark,
  type FailureMark,
  type Marks,
  NO_MARKS,
  type QuarantineMark,
} from '../../src/core/model/marks.ts'
import { type Member, nameOf, type PooledMachine } from '../../src/core/model/member.ts'
import type { NodeRecord } from '../../src/core/model/node.ts'
import type { PodRecord } from '../../src/core/model/pods.ts'
import { NO_SETTINGS, type PoolSettings } from '../../src/core/model/pool.ts'
import { type ClusterRecord, EMPTY_RECORD } from '../../src/core/model/record.ts'
import type { DrainPolicy } from '../../src/core/model/spec.ts'
import { type EffectivePool, settingsOfPool } from '../../src/core/pools/settings.ts'
import type { MachineChange, MachineWants } from '../../src/ports/machines.ts'

/** Returns a healthy, running machine with the offering `small`. */
export function aMachine(name: string, overrides: Partial<Machine> = {}): Machine {
  return {
    id: `id-${name}`,
    name,
    providerId: providerIdOf(name),
    power: 'running',
    operation: null,
    offering: 'small',
    rootDiskGiB: 50,
    rootDiskFixed: null,
    affinityGroups: [],
    cpu: 2,
    memoryMiB: 4096,
    ...overrides,
  }
}

export const OLD_IMAGE: Difference = { kind: 'imageVersion', has: '1', wants: '2' }
export const OLD_KUBELET: Difference = { kind: 'service', name: 'kubelet', why: 'new' }

/** Returns the facts of a machine that has the model of the group `workers`, and that noderoll would replace. */
export function inGroup(overrides: Partial<GroupFacts> = {}): GroupFacts {
  return { id: 'workers', updatesBy: 'replace', behind: [], ...overrides }
}

/** Returns the facts of a worker host that runs the release. */
export function onHost(overrides: Partial<HostFacts> = {}): HostFacts {
  const release = { behind: [], needsDrain: true, isUnconfirmed: false, versions: [] }
  return { address: '192.0.2.1', role: 'worker', serial: [1], ...release, ...overrides }
}

/** Returns the change that a provider checks. By default, it changes no setting. */
export function aChange(
  machine: Machine,
  wants: Partial<MachineWants> = {},
  type: MachineType = 'worker',
): MachineChange {
  const nothing = { offering: null, rootDiskGiB: null, affinityGroups: null }
  return {
    machine,
    type,
    strategy: usualStrategy(machine),
    behind: reportedBehind(machine),
    wants: { ...nothing, ...wants },
  }
}

/**
 * Returns a node that is ready and schedulable, and has none of noderoll's annotations. Its boot id is `b1`, and its
 * machine has the same name.
 */
export function aNode(name: string, overrides: Partial<NodeRecord> = {}): NodeRecord {
  return {
    name,
    uid: `uid-${name}`,
    resourceVersion: '1',
    providerId: providerIdOf(name),
    systemUuid: `uuid-${name}`,
    labels: {},
    annotations: {},
    bootId: 'b1',
    ready: 'ready',
    unschedulable: false,
    taints: [],
    controlPlane: false,
    etcdRole: false,
    cpu: 2,
    memoryMiB: 3900,
    ephemeralStorageKiB: 50_000_000,
    busyWith: null,
    marks: NO_MARKS,
    ...overrides,
  }
}

function providerIdOf(name: string): string {
  return `sim://${name}`
}

interface MemberOverrides {
  readonly pool?: string
  readonly machine?: Partial<Machine>
  /** Null if the machine has no Node object. */
  readonly node?: Partial<NodeRecord> | null
}

/** Returns an up-to-date, healthy worker node of the pool `worker`. */
export function aWorker(name: string, overrides: MemberOverrides = {}): Member {
  return aMember('worker', name, overrides)
}

/** Returns an up-to-date, healthy control-plane node of the pool `control`. */
export function aControl(name: string, overrides: MemberOverrides = {}): Member {
  return aMember('control', name, overrides)
}

/** Returns an external etcd machine of the pool `etcd`. It has no Node object. */
export function anEtcd(name: string, overrides: MemberOverrides = {}): Member {
  return aMember('etcd', name, { node: null, ...overrides })
}

export function aMember(type: MachineType, name: string, { pool, machine, node }: MemberOverrides = {}): Member {
  return withNeed({
    pool: pool ?? type,
    type,
    machine: aMachine(name, machine),
    node: node === null ? null : aNode(name, { controlPlane: type === 'control', ...node }),
  })
}

/** Compares the machine with the settings of its pool, if `pools` contains the pool. */
export function withNeed(member: PooledMachine, pools: readonly EffectivePool[] = []): Member {
  const { machine, pool } = member
  return { ...member, need: needOf(machine, settingsOfPool(pools, pool), reportedBehind(machine)) }
}

/** Returns `count` machines that differ only in their names, such as `w-1` and `w-2`. */
export function several(
  count: number,
  make: (name: string, overrides?: MemberOverrides) => Member,
  prefix: string,
  overrides: MemberOverrides = {},
): Member[] {
  return Array.from({ length: count }, (_, index) => make(`${prefix}-${index + 1}`, overrides))
}

export function someSettings(overrides: Partial<PoolSettings>): PoolSettings {
  return { ...NO_SETTINGS, ...overrides }
}

/** Returns a pool without settings. Its type is `worker`, unless its name is `control` or `etcd`. */
export function aPool(name: string, overrides: Partial<EffectivePool> = {}): EffectivePool {
  const type = name === 'control' || name === 'etcd' ? name : 'worker'
  return {
    name,
    type,
    select: { kind: type === 'control' ? 'controlPlaneRole' : 'rest' },
    settings: NO_SETTINGS,
    previous: NO_SETTINGS,
    asked: NO_SETTINGS,
    maxUnavailable: { count: 1 },
    ...overrides,
  }
}

/** Returns the input for planning a rollout of these machines. All their pools require the offering `large`. */
export function someFacts(members: readonly Member[], overrides: Partial<RolloutFacts> = {}): RolloutFacts {
  const names = [...new Set(members.map((member) => member.pool))]
  const typeOf = (name: string) => members.find((member) => member.pool === name)?.type ?? 'worker'
  const { pools = names.map((name) => aPool(name, { type: typeOf(name), settings: LARGE })) } = overrides
  return {
    pools,
    members: members.map((member) => withNeed(member, pools)),
    outsiders: [],
    skippedPools: {},
    startStopped: true,
    goLast: [],
    ...overrides,
  }
}

export const LARGE: PoolSettings = { offerings: ['large'], rootDiskGiB: null, affinityGroups: null }

export function aRecord(overrides: Partial<ClusterRecord> = {}): ClusterRecord {
  return { ...EMPTY_RECORD, ...overrides }
}

export function aGroup(name: string, explicitDedication = false): AffinityGroup {
  return { name, explicitDedication }
}

/** Returns noderoll's annotations on a node. All of them are empty unless overridden. */
export function someMarks(overrides: Partial<Marks>): Marks {
  return { ...NO_MARKS, ...overrides }
}

export function anAttempt(overrides: Partial<AttemptMark> = {}): AttemptMark {
  return {
    rollout: 'localhost:7233/default/cluster-rollout/prod/run-1',
    run: 'run-1',
    token: 'token-1',
    at: '2026-01-02T03:04:05Z',
    bootId: 'b1',
    uid: 'uid',
    added: { labels: {}, annotations: {} },
    ...overrides,
  }
}

export const ACTING: Marks['acting'] = {
  act: 'stop',
  at: '2026-01-02T03:05:00Z',
  rollout: 'localhost:7233/default/cluster-rollout/prod/run-1',
  token: 'token-1',
}

export const FAILURE: FailureMark = {
  step: 'verify',
  reason: 'not ready',
  machine: 'running, offering small',
  at: '2026-01-02T03:06:00Z',
  rollout: 'localhost:7233/default/cluster-rollout/prod/run-1',
}

export const QUARANTINE: QuarantineMark = {
  reason: 'its pods did not go',
  at: '2026-01-02T03:07:00Z',
  rollout: 'localhost:7233/default/cluster-rollout/prod/run-1',
}

/** noderoll's annotations on a node that noderoll has cordoned. The change of its machine has not begun yet. */
export const CORDONED_BY_US: Marks = someMarks({ bootId: 'b1', attempt: anAttempt() })
/** noderoll's annotations on a node after noderoll has begun to change its machine. */
export const ACTED = someMarks({ bootId: 'b1', attempt: anAttempt(), acting: ACTING })
/** noderoll's annotations on a node whose machine change has failed. */
export const FAILED = someMarks({ bootId: 'b1', attempt: anAttempt(), acting: ACTING, failure: FAILURE })
/** noderoll's annotations on a node that was cordoned before the rollout. Such a node gets no boot id annotation. */
export const CORDONED_BY_OTHERS = someMarks({ attempt: anAttempt() })

/** Returns a healthy, voting etcd member that is in sync with the leader. */
export function aVoter(name: string, overrides: Partial<EtcdMember> = {}): EtcdMember {
  return {
    id: `etcd-${name}`,
    name,
    learner: false,
    health: 'healthy',
    caughtUp: true,
    behind: 0,
    leader: false,
    alarms: [],
    ...overrides,
  }
}

export function etcdOf(members: readonly (string | EtcdMember)[]): EtcdView {
  return {
    kind: 'members',
    members: members.map((member) => (typeof member === 'string' ? aVoter(member) : member)),
  }
}

/** Returns a batch entry for this node. The activity `nextBatch` returns such entries. */
export function aBatchNode(member: Member, how: How = 'roll', overrides: Partial<BatchNode> = {}): BatchNode {
  const { machine, node, pool, type } = member
  return {
    node: node?.name ?? null,
    machineId: machine.id,
    machineName: machine.name,
    providerId: machine.providerId,
    pool,
    type,
    how,
    etcdMember: type !== 'worker',
    why: 'offering small → large',
    was: { offering: machine.offering, rootDiskGiB: machine.rootDiskGiB, affinityGroups: [] },
    wants: LARGE,
    ...overrides,
  }
}

/** Returns the job to roll w-1 in a batch. Its `token` is the same as in `anAttempt`. */
export function aJob(node: Partial<BatchNode> = {}, baseline: Partial<Baseline> = {}): BatchJob {
  return {
    token: anAttempt().token,
    node: aBatchNode(aWorker('w-1'), 'roll', node),
    baseline: {
      ...{ bootId: 'b1', uid: 'uid-w-1', ephemeralStorageKiB: 50_000_000 },
      ...{ cordonedByOthers: false, foundMarked: false, expectNewBoot: true },
      ...baseline,
    },
  }
}

export function aBatch(members: readonly Member[], how: How = 'roll', recovery = how !== 'roll'): Batch {
  const [first] = members
  if (first === undefined) throw new Error('a batch has at least one node')
  return {
    pool: first.pool,
    type: first.type,
    recovery,
    nodes: members.map((member) => aBatchNode(member, how)),
  }
}

/** Returns a running pod of a ReplicaSet. */
export function aPod(overrides: Partial<PodRecord> = {}): PodRecord {
  return {
    namespace: 'shop',
    name: 'web-1',
    uid: 'pod-uid',
    nodeName: 'w-1',
    labels: {},
    phase: 'Running',
    ready: true,
    terminating: false,
    ageSeconds: 3_600,
    deletionAgeSeconds: null,
    overdueSeconds: null,
    finalizers: [],
    mirror: false,
    controller: { apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'web' },
    emptyDir: false,
    claims: [],
    priority: 0,
    priorityClass: null,
    annotations: {},
    hasStarted: true,
    whyNotReady: null,
    hostNetwork: false,
    requests: { cpu: 0, memoryMiB: 0 },
    tolerations: [],
    nodeTerms: [],
    avoids: [],
    ...overrides,
  }
}

export function namesOf(members: readonly Member[]): string[] {
  return members.map(nameOf)
}

/** The drain settings that apply if a spec has none. */
export const DRAIN_POLICY: DrainPolicy = {
  timeoutSeconds: 900,
  gracePeriodSeconds: null,
  barePods: 'refuse',
  emptyDir: 'delete',
  parallelEvictions: 50,
  order: { by: 'criticalLast' },
  skip: [],
  waitCompleted: [],
  skipWaitForDeleteSeconds: null,
  unreachableWaitSeconds: 300,
  volumes: 'detach',
  loadBalancerSettleSeconds: null,
  onBlocked: 'stop',
  quarantineLimit: 3,
  force: { drainOlderThanSeconds: 21_600, lastForcedOlderThanSeconds: 3_600, podOlderThanSeconds: 86_400 },
}
