import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { type CheckReport, checkCluster } from '../../../src/client/index.ts'
import { type Fixed, fixedCluster, linesOf } from './fixed-cluster.ts'

const THREE = { a: {}, b: {}, c: {} }
const EKS = { labels: { 'eks.amazonaws.com/nodegroup': 'main' } }
const CONTROL = {
  labels: { 'node-role.kubernetes.io/control-plane': '' },
  taint: 'node-role.kubernetes.io/control-plane',
}
const FULL: Fixed['apps'] = {
  db: { on: ['a'], kind: 'StatefulSet', cpu: 3 },
  agent: { on: ['b'], kind: 'DaemonSet', cpu: 3 },
}
const REFUSED = {
  type: 'ReplicaFailure',
  status: 'True',
  reason: 'FailedCreate',
  message: 'admission webhook denied it',
}

const SYNC_FAILED = {
  disruptionsAllowed: 0,
  conditions: [
    {
      type: 'DisruptionAllowed',
      status: 'False',
      reason: 'SyncFailed',
      message: 'jobs.batch does not implement the scale subresource',
      lastTransitionTime: '2026-01-01T00:00:00Z',
    },
  ],
}
const FARGATE = { labels: { 'eks.amazonaws.com/compute-type': 'fargate' }, taint: 'eks.amazonaws.com/compute-type' }
const STARTING = {
  podStatus: { phase: 'Running', conditions: [{ type: 'Ready', status: 'False' }] },
  budgetStatus: { currentHealthy: 0, disruptionsAllowed: 0 },
}
const SPREAD = {
  topologySpreadConstraints: [
    {
      maxSkew: 1,
      topologyKey: 'kubernetes.io/hostname',
      whenUnsatisfiable: 'DoNotSchedule',
      labelSelector: { matchLabels: { app: 'web' } },
    },
  ],
}
const CLAIM = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } }

const CLUSTERS: [name: string, cluster: Fixed, findings: string[], more?: Partial<CheckReport>][] = [
  ['an empty cluster', { nodes: {} }, [], { nodes: [], isBlocked: false }],
  ['replicas on several nodes', { nodes: THREE, apps: { web: { on: ['a', 'b'] } } }, []],
  ['a single replica', { nodes: THREE, apps: { web: { on: ['b'] } } }, ['singleReplica web b yes/no']],
  [
    'replicas on one node, with and without a budget',
    { nodes: THREE, apps: { web: { on: ['a', 'a'] }, api: { on: ['a', 'a'], minAvailable: 1 } } },
    ['replicasOnOneNode web a yes/no'],
  ],
  ['two nodes', { nodes: { a: {}, b: {} }, apps: { web: { on: ['a', 'b'] } } }, ['replicasGather web b yes/no']],
  [
    'two nodes, and a strict spread that keeps the pods apart',
    { nodes: { a: {}, b: {} }, apps: { web: { on: ['a', 'b'], spec: SPREAD } } },
    ['podWithoutNode web a,b yes/yes'],
  ],
  [
    'two managed nodes, where a pod may wait for a new node instead of gathering',
    { nodes: { a: EKS, b: EKS }, apps: { web: { on: ['a', 'b'], cpu: 3 } } },
    ['replicasGather web b maybe/maybe', 'podWithoutNode web a,b maybe/maybe'],
  ],
  [
    'a replica on a cordoned node that goes last',
    { nodes: { ...THREE, c: { isCordoned: true } }, apps: { web: { on: ['a', 'c'] } } },
    [],
  ],
  [
    'a budget for a single pod, which only a Deployment can pass',
    {
      nodes: THREE,
      apps: { db: { on: ['a'], kind: 'StatefulSet', minAvailable: 1 }, web: { on: ['b'], minAvailable: 1 } },
    },
    ['budgetNeverAllows db a yes/refuses', 'budgetNeverAllows web b yes/no'],
    { isBlocked: true },
  ],
  [
    'a budget that needs all pods, which only a surge can pass',
    {
      nodes: THREE,
      apps: {
        api: { on: ['a', 'b'], minAvailable: 2, workload: { strategy: { rollingUpdate: { maxSurge: 0 } } } },
        web: { on: ['a', 'b'], minAvailable: 2 },
      },
    },
    ['budgetNeverAllows api a,b yes/refuses', 'budgetNeverAllows web a,b yes/no'],
  ],
  [
    'a single node',
    {
      nodes: { a: { labels: CONTROL.labels } },
      apps: { web: { on: ['a'] }, api: { on: ['a', 'a'], minAvailable: 1 } },
    },
    ['budgetNeedsNode api a yes/yes', 'noOtherNode web a yes/yes'],
  ],
  [
    'a control node without applications',
    { nodes: { ...THREE, control: CONTROL }, apps: { agent: { on: ['control'], kind: 'DaemonSet' } } },
    [],
    { nodes: ['a', 'b', 'c'] },
  ],
  [
    'a cordoned node',
    { nodes: { a: {}, b: { isCordoned: true } }, apps: { web: { on: ['a'] } } },
    ['noOtherNode web a yes/yes'],
    { cordonedNodes: ['b'] },
  ],
  [
    'a dead node, which takes no pods after its drain',
    { nodes: { a: { ready: 'Unknown' }, b: {} }, apps: { old: { on: ['a'] }, web: { on: ['b'] } } },
    ['nodeNotReady a a yes/maybe', 'noOtherNode web b yes/yes'],
  ],
  [
    'a budget whose other pod is terminating on a dead node',
    {
      nodes: { ...THREE, d: { ready: 'Unknown' } },
      apps: { db: { on: ['a', 'd'], kind: 'StatefulSet', minAvailable: 1 } },
    },
    ['budgetUnhealthy db a yes/yes', 'nodeNotReady d d yes/maybe'],
  ],
  [
    'a budget whose other pod is new, and has no node',
    { nodes: THREE, apps: { db: { on: ['a', ''], kind: 'StatefulSet', minAvailable: 1 } } },
    ['budgetUnhealthy db a yes/yes'],
  ],
  [
    'a Windows node without a taint',
    { nodes: { a: {}, b: { labels: { 'kubernetes.io/os': 'windows' } } }, apps: { web: { on: ['a'] } } },
    ['noOtherNode web a yes/yes'],
  ],
  [
    'Fargate and a virtual kubelet',
    {
      nodes: {
        ...THREE,
        fargate: FARGATE,
        virtual: { taint: 'virtual-kubelet.io/provider' },
      },
      apps: { web: { on: ['fargate'], minAvailable: 1 }, debug: { on: ['virtual'], kind: 'Pod' } },
    },
    [],
    { nodes: ['a', 'b', 'c'], virtualNodes: ['fargate', 'virtual'], managedBy: [] },
  ],
  ['full nodes', { nodes: { a: {}, b: {} }, apps: FULL }, ['noOtherNode db a yes/yes']],
  [
    'full nodes and an autoscaler',
    { nodes: { a: {}, b: {} }, apps: { ...FULL, 'cluster-autoscaler': { on: ['a', 'b'], minAvailable: 1 } } },
    ['singleReplica db a yes/yes', 'podWithoutNode db a maybe/maybe'],
  ],
  [
    'full managed nodes, where no new node helps a local volume',
    { nodes: { a: EKS, b: EKS }, apps: { ...FULL, logs: { on: ['b'], isLocal: true } } },
    ['noOtherNode logs b yes/yes', 'singleReplica db a yes/yes', 'podWithoutNode db a maybe/maybe'],
    { managedBy: ['EKS'] },
  ],
  [
    'a Deployment whose new pods are refused',
    { nodes: THREE, apps: { web: { on: ['a', 'b'], status: { conditions: [REFUSED] } } } },
    ['podNotRecreated web a,b yes/stops'],
    { findings: [expect.objectContaining({ kind: 'outage', cause: 'podsRefused' })] },
  ],
  [
    'budgets that Kubernetes cannot compute, with old counts and without any',
    {
      nodes: THREE,
      apps: {
        api: { on: ['a', 'b'], minAvailable: 1, budgetStatus: SYNC_FAILED },
        web: {
          on: ['c'],
          minAvailable: 0,
          budgetStatus: { ...SYNC_FAILED, expectedPods: 0, currentHealthy: 0 },
        },
      },
    },
    ['budgetNotComputed api a,b yes/refuses', 'budgetNotComputed web c yes/refuses', 'singleReplica web c yes/no'],
    { isBlocked: true },
  ],
  [
    'a job that asks not to be disrupted',
    {
      nodes: THREE,
      apps: {
        train: {
          on: ['a'],
          kind: 'Job',
          spec: { restartPolicy: 'Never' },
          podMetadata: { annotations: { 'karpenter.sh/do-not-disrupt': 'true' } },
        },
      },
    },
    ['jobEnds train-0 a yes/no'],
  ],
  [
    'a generic ephemeral volume',
    {
      nodes: THREE,
      apps: {
        web: {
          on: ['a', 'b'],
          spec: {
            containers: [{ name: 'web', image: 'app', volumeMounts: [{ name: 'data', mountPath: '/data' }] }],
            volumes: [{ name: 'data', ephemeral: { volumeClaimTemplate: { spec: CLAIM } } }],
          },
        },
      },
    },
    ['emptyDirErased web a,b yes/refuses'],
  ],
  [
    'pods that are only starting',
    { nodes: THREE, apps: { web: { on: ['a', 'b'], minAvailable: 1, ...STARTING } } },
    ['budgetUnhealthy web a,b maybe/maybe'],
    { isBlocked: false },
  ],
  [
    'a pod that noderoll has detached',
    {
      nodes: THREE,
      apps: {
        web: {
          on: ['a'],
          kind: 'Pod',
          podMetadata: {
            labels: { 'noderoll.io/detached': 'abc' },
            annotations: { 'noderoll.io/replica-set': 'web-abc' },
          },
        },
      },
    },
    ['podWithoutController web-0 a yes/no'],
  ],
  [
    'a pod without a controller on a node that is not Ready',
    { nodes: { ...THREE, a: { ready: 'False' } }, apps: { debug: { on: ['a'], kind: 'Pod' } } },
    ['podWithoutController debug-0 a yes/yes', 'nodeNotReady a a maybe/maybe'],
  ],
  [
    'a Deployment that sets nodeName',
    { nodes: THREE, apps: { web: { on: ['a'], spec: { nodeName: 'a' } } } },
    ['noOtherNode web a yes/yes'],
  ],
  [
    'a Fargate node, which brings no new node for the others',
    { nodes: { a: {}, fargate: FARGATE }, apps: { web: { on: ['a', 'a'], minAvailable: 1 } } },
    ['budgetNeedsNode web a yes/yes'],
  ],
]

describe('checkCluster', () => {
  it.each(CLUSTERS)('%s', async (_, cluster, findings, more = {}) => {
    const report = await checkCluster({ kubeconfig: await fixedCluster(cluster) })

    expect(linesOf(report)).toEqual(findings)
    expect(report).toMatchObject({ unchecked: [], ...more })
  })

  it('finds a finished pod that a finalizer keeps, which noderoll leaves behind', async () => {
    const podMetadata = { finalizers: ['example.com/keep'] }
    const old = { on: ['a'], kind: 'Pod', podMetadata, podStatus: { phase: 'Succeeded' }, isDeleted: true } as const
    vi.useFakeTimers({ toFake: ['Date'], now: Date.now() - 600_000, shouldAdvanceTime: true })
    onTestFinished(() => void vi.useRealTimers())
    const kubeconfig = await fixedCluster({ nodes: THREE, apps: { old } })
    vi.useRealTimers()

    expect(linesOf(await checkCluster({ kubeconfig }))).toEqual(['podStuck old-0 a yes/no'])
  })

  it('advises no second budget, which would block each drain', async () => {
    const apps = {
      one: { on: ['a'], minAvailable: 0 },
      pair: { on: ['a', 'a'], minAvailable: 0 },
      spread: { on: ['a', 'b'], minAvailable: 0 },
      without: { on: ['a', 'b'] },
    }

    const { findings } = await checkCluster({ kubeconfig: await fixedCluster({ nodes: { a: {}, b: {} }, apps }) })

    expect(findings.map(({ remedy }) => /its PDB [^,]+|no PDB/.exec(remedy)?.[0])).toEqual([
      'its PDB default/one',
      'its PDB default/pair',
      'its PDB default/spread',
      'no PDB',
    ])
  })

  it('drains only the selected nodes, and moves their pods to all others', async () => {
    const nodes = { a: { labels: { pool: 'db' } }, b: {} }
    const kubeconfig = await fixedCluster({
      nodes,
      apps: { one: { on: ['a'] }, two: { on: ['b'] }, web: { on: ['a', 'b'] } },
    })

    expect(linesOf(await checkCluster({ kubeconfig, selector: 'pool in (db)' }))).toEqual([
      'singleReplica one a yes/no',
    ])
    expect(linesOf(await checkCluster({ kubeconfig, nodes: ['node/b'] }))).toEqual(['singleReplica two b yes/no'])
    expect(linesOf(await checkCluster({ kubeconfig, nodes: ['b', 'a'] }))).toContain('replicasGather web a yes/no')
  })
})

describe('checkCluster without a permission', () => {
  const apps: Fixed['apps'] = {
    agent: { on: ['a', 'b', 'c'], kind: 'DaemonSet' },
    api: { on: ['a', 'a'], minAvailable: 1 },
    db: { on: ['b'], isLocal: true },
    debug: { on: ['c'], kind: 'Pod' },
    web: { on: ['c'] },
  }
  const BARE = 'podWithoutController debug-0 c yes/refuses'

  it.each([
    ['secrets', [], [BARE, 'noOtherNode db b yes/yes', 'singleReplica web c yes/no']],
    ['nodes', ['nodes'], [BARE, 'lengthUnknown db b yes/unknown', 'lengthUnknown web c yes/unknown']],
    [
      'persistentvolumes',
      ['persistentvolumes'],
      [BARE, 'lengthUnknown db b yes/unknown', 'singleReplica web c yes/unknown'],
    ],
    ['daemonsets', ['daemonsets', 'workloads'], [BARE, 'noOtherNode db b yes/yes', 'singleReplica web c yes/no']],
    ['resourcequotas', ['resourcequotas'], [BARE, 'noOtherNode db b yes/yes', 'singleReplica web c yes/unknown']],
    [
      'poddisruptionbudgets',
      ['poddisruptionbudgets'],
      [
        BARE,
        'noOtherNode db b unknown/unknown',
        'singleReplica web c unknown/unknown',
        'replicasOnOneNode api a unknown/unknown',
      ],
    ],
  ])('%s', async (resource, unchecked, findings) => {
    const report = await checkCluster({ kubeconfig: await fixedCluster({ nodes: THREE, apps, without: [resource] }) })

    expect(linesOf(report)).toEqual(findings)
    expect(report.unchecked.map((one) => one.resource)).toEqual(unchecked)
  })
})
