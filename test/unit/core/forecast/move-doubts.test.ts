import { expect, it } from 'vitest'
import { rolesIn } from '../../../../src/core/cluster/drain-roles.ts'
import type { VolumeRecord } from '../../../../src/core/drain/volumes.ts'
import {
  deschedulerFindings,
  doubtsAfterMove,
  knownDoubts,
  unseenJobs,
} from '../../../../src/core/forecast/move-doubts.ts'
import { withRuns } from '../../../../src/core/forecast/new-nodes.ts'
import type { MoveFacts } from '../../../../src/core/forecast/old-nodes.ts'
import { FILES_MARK } from '../../../../src/core/model/drain-mark.ts'
import type { NodeRecord } from '../../../../src/core/model/node.ts'
import type { StoredDrain } from '../../../../src/core/model/node-drain.ts'
import type { PodTemplate } from '../../../../src/core/model/pod-template.ts'
import type { PodRecord } from '../../../../src/core/model/pods.ts'
import { ListedPods } from '../../../../src/core/workloads/pod-lookup.ts'
import { DEFAULT_POLICY } from '../../../../src/core/workloads/workload.ts'
import { aNode, aPod } from '../../../support/builders.ts'

const MOVE_SECONDS = 900
const old = (more?: Partial<NodeRecord>): NodeRecord => aNode('w-1', { labels: { pool: 'old' }, ...more })
const fresh = (more?: Partial<NodeRecord>): NodeRecord => aNode('n-1', { labels: { pool: 'new' }, ...more })
const FOR_OLD = { nodeTerms: [{ matchLabels: { pool: 'old' }, matchExpressions: [] }] }
const WITH_FILES = { [FILES_MARK]: '{"files":["shop/web"]}' }
const FAILS = { ready: false, hasFailed: true } as const

const web = (more?: Partial<PodRecord>): PodRecord => aPod({ nodeName: 'n-1', ...more })
const agent = (nodeName: string, more?: Partial<PodRecord>): PodRecord =>
  aPod({ nodeName, uid: nodeName, controller: { apiVersion: 'apps/v1', kind: 'DaemonSet', name: 'agent' }, ...more })
const crashed = (ranSeconds: number, upSeconds: number): PodRecord =>
  web({ ageSeconds: 90_000, crash: { count: 1, ranSeconds, upSeconds, beganSeconds: ranSeconds + upSeconds } })
const OF_JOB = {
  runsToEnd: true,
  controller: { apiVersion: 'batch/v1', kind: 'Job', name: 'backup-29000000' },
} as const
const cronJob = ({
  isActive = true,
  images = [],
  admission = 'dryRun',
  ...pod
}: Partial<PodRecord & PodTemplate> = {}): PodTemplate => ({
  ...{ id: 'CronJob shop/backup', isActive, images, admission },
  pod: aPod({ ...OF_JOB, nodeName: null, ...pod }),
})
const idle = (pod: Partial<PodRecord>): PodTemplate => ({
  ...cronJob(),
  id: 'StatefulSet shop/db',
  isActive: false,
  pod: web({ ...pod, nodeName: null }),
})
const FOR_NEW = { nodeTerms: [{ matchLabels: { pool: 'new' }, matchExpressions: [] }] }
const PENDING = { nodeName: null, ready: false, phase: 'Pending', whyNotReady: 'Unschedulable' } as const
const GPU = { requests: { cpu: 0, memoryMiB: 0, 'nvidia.com/gpu': 1 } }
const WITH_GPU = { allocatable: { 'nvidia.com/gpu': 1 } }
const HOST_FILES = { hostPaths: ['/mnt/disks/ssd0'] }
const TOLERATES_ALL = { tolerations: [{ key: '', operator: 'Exists', value: '', effect: '' }] }
const teamTaint = (value: string): Partial<NodeRecord> => ({
  taints: ['team:NoSchedule'],
  taintValues: { 'team:NoSchedule': value },
})
const OF_TEAM = { tolerations: [{ key: 'team', operator: 'Equal', value: 'a', effect: 'NoSchedule' }] }
const GPU_POOL = { ...WITH_GPU, taints: ['nvidia.com/gpu:NoSchedule'] }
const ASSUMED = { admission: 'assumed' } as const
const running = (admission: PodTemplate['admission']): Case => ({
  nodes: [old(), fresh(teamTaint('a'))],
  pods: [web(OF_TEAM)],
  templates: [{ ...idle({}), id: 'ReplicaSet shop/web', admission }],
})
const volume = (more?: Partial<VolumeRecord>): VolumeRecord => ({
  ...{ name: 'pv', zones: [], storageClass: '', holdsData: true, claim: { namespace: 'shop', name: 'data' } },
  ...{ ...FOR_OLD, isNodePath: false },
  ...more,
})

type Case = Partial<Pick<MoveFacts, 'nodes' | 'templates' | 'volumes'>> & {
  readonly pods?: readonly PodRecord[]
  readonly drain?: StoredDrain
}

function factsOf({ nodes = [old(), fresh()], pods = [web()], templates = [], volumes = [], ...more }: Case): MoveFacts {
  const drain = { selector: 'pool=old', to: 'pool=new', ...more.drain }
  return {
    ...rolesIn(nodes, drain),
    drain,
    nodes,
    pods: new ListedPods(pods),
    workloads: DEFAULT_POLICY,
    templates,
    volumes,
  }
}

function verdictOf(one: Case) {
  const facts = factsOf(one)
  return doubtsAfterMove(facts, { drain: facts.drain, moved: ['ReplicaSet shop/web'], seconds: MOVE_SECONDS })
}

/** The pod of a DaemonSet names its node in its affinity, and has no `nodeName` until it fits. */
function withoutRoomOn(name: string): Case {
  const nodeTerms = [{ matchLabels: { 'metadata.name': name }, matchExpressions: [] }]
  const pending = agent(name, { nodeName: null, ready: false, whyNotReady: 'Unschedulable', nodeTerms })
  const more = ['n-2', 'n-3'].map((one) => aNode(one, { labels: { pool: 'new' } }))
  return {
    nodes: [old(), fresh(), ...more, aNode('x-1')],
    pods: [web({ nodeName: 'n-2' }), agent('w-1'), agent('n-1'), pending],
  }
}

it.each<[string, Case, string[]]>([
  ['a good move', { pods: [web(), agent('w-1'), agent('n-1')], templates: [cronJob()] }, []],
  ['a pod that fails on a new node', { pods: [web(FAILS)] }, ['failsOnNewNode']],
  ['a moved pod that fails on a third node', { pods: [web({ ...FAILS, nodeName: 'x-1' })] }, ['failsOnNewNode']],
  ['a crash after minutes', { pods: [crashed(120, 600)] }, ['failsOnNewNode']],
  ['a crash at the start', { pods: [crashed(5, 600)] }, []],
  ['a crash long before the move', { pods: [crashed(120, 80_000)] }, []],
  ['a DaemonSet that fails only on a new node', { pods: [agent('w-1'), agent('n-1', FAILS)] }, ['failsOnNewNode']],
  ['a DaemonSet that fails everywhere', { pods: [agent('w-1', FAILS), agent('n-1', FAILS)] }, []],
  ['a DaemonSet only on the old nodes', { pods: [agent('w-1')] }, ['daemonSetOnlyOnOld']],
  ['a DaemonSet without room on one new node', withoutRoomOn('n-2'), ['daemonSetOnlyOnOld']],
  ['a DaemonSet without room on a new node without applications', withoutRoomOn('n-3'), []],
  ['a DaemonSet without room on a third node', withoutRoomOn('x-1'), []],
  ['a pod on an old node', { pods: [web({ nodeName: 'w-1' })] }, ['podOnOldNode']],
  ['a pod that ends on an old node', { pods: [web({ nodeName: 'w-1', terminating: true })] }, []],
  ['a new node that is down', { nodes: [old(), fresh({ ready: 'unknown' })] }, ['newNodeUnhealthy']],
  ['an unused new node that is down', { nodes: [old(), fresh({ ready: 'unknown' })], pods: [] }, []],
  ['a taint of the new pool', { nodes: [old(), fresh({ taints: ['a:NoSchedule'] })] }, []],
  ['a CronJob for the old pool', { templates: [cronJob(FOR_OLD)] }, ['selectsOldNodes']],
  ['an idle workload for the old pool', { templates: [cronJob({ ...FOR_OLD, isActive: false })] }, ['selectsOldNodes']],
  [
    'a CronJob that does not tolerate the new pool',
    { nodes: [old(), fresh({ taints: ['a:NoSchedule'] })], templates: [cronJob()] },
    ['selectsOldNodes'],
  ],
  [
    'a CronJob for the old pool, which is cordoned',
    {
      nodes: [old({ unschedulable: true, taints: ['node.kubernetes.io/unschedulable:NoSchedule'] }), fresh()],
      templates: [cronJob(FOR_OLD)],
    },
    ['selectsOldNodes'],
  ],
  ['a volume of the old pool', { volumes: [volume()] }, ['volumeOnOldNodes']],
  ['a released volume of the old pool', { volumes: [volume({ isReleased: true })] }, []],
  ['files that a pod has left', { nodes: [old({ annotations: WITH_FILES }), fresh()] }, ['dataOnOldNodes']],
  ['an old control-plane node', { nodes: [old({ controlPlane: true }), fresh()] }, ['controlPlane']],
  [
    'a CronJob that needs the GPU of an old node',
    { nodes: [old(WITH_GPU), fresh()], templates: [cronJob(GPU)] },
    ['selectsOldNodes'],
  ],
  [
    'a CronJob that finds a GPU on a new node',
    { nodes: [old(WITH_GPU), fresh(WITH_GPU)], templates: [cronJob(GPU)] },
    [],
  ],
  ['a CronJob that no node could ever run', { templates: [cronJob(GPU)] }, []],
  [
    'a CronJob that is larger than each new node',
    { nodes: [old({ cpu: 8 }), fresh()], templates: [cronJob({ requests: { cpu: 6, memoryMiB: 0 } })] },
    ['selectsOldNodes'],
  ],
  [
    'another value of a tolerated taint',
    { nodes: [old(), fresh(teamTaint('b'))], templates: [cronJob(OF_TEAM)] },
    ['selectsOldNodes'],
  ],
  ['the value of a tolerated taint', { nodes: [old(), fresh(teamTaint('a'))], templates: [cronJob(OF_TEAM)] }, []],
  ['a Pending Job for the old pool', { pods: [web({ ...OF_JOB, ...PENDING, ...FOR_OLD })] }, ['selectsOldNodes']],
  ['a Pending Job that a new node can run', { pods: [web({ ...OF_JOB, ...PENDING })] }, []],
  ['a Pending placeholder', { pods: [web({ ...PENDING, ...FOR_OLD, priority: -1 })] }, []],
  ['a job that has only failed on the new nodes', { drain: { failedJobs: ['shop/backup'] } }, ['jobFailsOnNewNode']],
  [
    'a new pool that never had a node',
    { nodes: [old(), aNode('x-1')], pods: [web({ nodeName: 'x-1' })] },
    ['noNewNode'],
  ],
  ['an operator that returns to a cordoned node', { pods: [web({ ...TOLERATES_ALL, nodeName: 'w-1' })] }, []],
  [
    'such an operator for the old pool',
    { pods: [web({ ...TOLERATES_ALL, ...FOR_OLD, nodeName: 'w-1' })] },
    ['podOnOldNode'],
  ],
  ["a DaemonSet's data", { pods: [agent('w-1', HOST_FILES), agent('n-1', HOST_FILES)] }, ['dataOnOldNodes']],
  [
    'a retained volume on an old node',
    { volumes: [volume({ isReleased: true, isNodePath: true })] },
    ['dataOnOldNodes'],
  ],
  ['a database with a hostPath that is scaled to 0', { templates: [idle(HOST_FILES)] }, ['dataOnOldNodes']],
  ['a CronJob that writes to a hostPath', { templates: [cronJob(HOST_FILES)] }, ['dataOnOldNodes']],
  ['an idle workload with a hostPath on the new pool', { templates: [idle({ ...HOST_FILES, ...FOR_NEW })] }, []],
  ['no right to list CronJobs', { templates: null }, ['unchecked']],
  ['no right to list volumes', { volumes: null }, ['unchecked']],
])('judges %s', (_, one, codes) => {
  expect(verdictOf(one).doubts.map(({ code }) => code)).toEqual(codes)
})

it.each<[string, Case, string[]]>([
  [
    'the taint of a device on both pools',
    { nodes: [old(GPU_POOL), fresh(GPU_POOL)], templates: [cronJob({ ...GPU, ...ASSUMED })] },
    [],
  ],
  [
    'that taint only on the new pool',
    { nodes: [old(WITH_GPU), fresh(GPU_POOL)], templates: [cronJob({ ...GPU, ...ASSUMED })] },
    ['selectsOldNodes'],
  ],
  [
    'that taint, which one old node lacks',
    {
      nodes: [old(GPU_POOL), { ...old(WITH_GPU), name: 'w-2' }, fresh(GPU_POOL)],
      templates: [cronJob({ ...GPU, ...ASSUMED })],
    },
    ['selectsOldNodes'],
  ],
  [
    'that taint, if a dry run has added no toleration',
    { nodes: [old(GPU_POOL), fresh(GPU_POOL)], templates: [cronJob(GPU)] },
    ['selectsOldNodes'],
  ],
  [
    'another taint on both pools',
    { nodes: [old(teamTaint('a')), fresh(teamTaint('a'))], templates: [cronJob(ASSUMED)] },
    ['selectsOldNodes'],
  ],
  ['a toleration that the pods of the template have got', running('shown'), []],
  ['a toleration that only the pods of an older template have', running('assumed'), ['selectsOldNodes']],
  ['an unread RuntimeClass', { templates: [cronJob({ admission: 'unknown' })] }, ['unchecked']],
  ['an unread RuntimeClass on the new pool', { templates: [cronJob({ ...FOR_NEW, admission: 'unknown' })] }, []],
])('expects of admission: %s', (_, one, codes) => {
  expect(verdictOf(one).doubts.map(({ code }) => code)).toEqual(codes)
})

it('dismisses only the doubts about an ignored workload, and lists it', () => {
  const one = { pods: [web(), agent('w-1')], templates: [cronJob(FOR_OLD)] }

  expect(verdictOf({ ...one, drain: { ignore: ['shop/ag*', 'shop/web'] } })).toEqual({
    doubts: [expect.objectContaining({ code: 'selectsOldNodes', names: ['shop/backup'] })],
    ignored: ['shop/agent'],
  })
})

it('a job fails on the new nodes only until one of its runs has succeeded there', () => {
  const run = (node: string, hasSucceeded: boolean) => ({ job: 'shop/backup', node, hasSucceeded })
  const failed = withRuns({}, [run('n-1', false), run('w-1', true)], [fresh()])

  expect(failed.failedJobs).toEqual(['shop/backup'])
  expect(withRuns(failed, [run('n-1', true), run('n-1', false)], [fresh()]).failedJobs).toEqual([])
})

it('names a CronJob until it has run on a new node, unless it is suspended', () => {
  const unseen = (template: PodTemplate, drain: StoredDrain): string[] =>
    unseenJobs(factsOf({ templates: [template] }), drain)

  expect(unseen(cronJob(), {})).toEqual(['shop/backup'])
  expect(unseen(cronJob(), { succeededJobs: ['shop/backup'] })).toEqual([])
  expect(unseen(cronJob({ isActive: false }), {})).toEqual([])
})

it('the plan names a lasting doubt only if it knows a new node', () => {
  const codesOf = (one: Case): string[] => knownDoubts(factsOf(one)).doubts.map(({ code }) => code)
  const known = { pods: [agent('w-1'), web({ nodeName: 'w-1' })], templates: [cronJob()], volumes: null }

  expect(codesOf(known)).toEqual(['daemonSetOnlyOnOld', 'unchecked'])
  expect(codesOf({ ...known, nodes: [old()] })).toEqual(['unchecked'])
})

it.each([
  ['registry.k8s.io/descheduler/descheduler:v0.33.0', true, 1],
  ['mirror.example/descheduler@sha256:1', true, 1],
  ['registry.k8s.io/descheduler/descheduler:v0.33.0', false, 0],
  ['registry.example/descheduler/exporter:1', true, 0],
])('with the image %s, active: %s, it finds %i descheduler', (image, isActive, count) => {
  expect(deschedulerFindings([cronJob({ images: ['sidecar', image], isActive })])).toHaveLength(count)
})

it('says why the new nodes do not suit a pod, and not why a third one does not', () => {
  const nodes = [old(), fresh(), aNode('c-1', { taints: ['control:NoSchedule'] })]
  const nodeTerms = [
    { matchLabels: {}, matchExpressions: [{ key: 'pool', operator: 'NotIn', values: ['new'] } as const] },
  ]

  expect(verdictOf({ nodes, templates: [idle({ nodeTerms })] }).doubts[0]?.why).toContain('its node selector')
})
