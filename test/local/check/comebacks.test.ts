// Each cluster has the workload `bad`, and healthy twins that look like it.
import { channel } from 'node:diagnostics_channel'
import { describe, expect, it, vi } from 'vitest'
import { checkText } from '../../../src/cli/output/check-text.ts'
import { checkCluster } from '../../../src/client/index.ts'
import { type Fixed, type FixedApp, fixedCluster, linesOf, onlyOn } from './fixed-cluster.ts'

const HOST = 'kubernetes.io/hostname'
const THREE = { a: {}, b: {}, c: {} }
const SPREAD: FixedApp = { on: ['a', 'b'] }
const MEMBERS: FixedApp = { on: ['a', 'b', 'c'], kind: 'StatefulSet', mounts: { '/data': 'data-POD' }, minAvailable: 2 }
const UNGUARDED: FixedApp = { on: MEMBERS.on, kind: 'StatefulSet', mounts: { '/data': 'data-POD' } }
const MANY = { accessModes: ['ReadWriteMany'] }
const GPU = 'example.com/gpu'
const LONG_AGO = '2026-01-01T00:00:00Z'

const hostPath = (path: string, type?: string) => ({ hostPath: { path, type } })
const claimsOf = (app: string, count: number) =>
  Object.fromEntries(Array.from({ length: count }, (_, index) => [`data-${app}-${index}`, {}]))
const required = (kind: string, app: string) => ({
  affinity: {
    [kind]: {
      requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: HOST, labelSelector: { matchLabels: { app } } }],
    },
  },
})
const waiting = (reason: string) => ({
  phase: 'Pending',
  conditions: [
    { type: 'Ready', status: 'False', lastTransitionTime: reason === 'ContainerCreating' ? new Date() : LONG_AGO },
  ],
  containerStatuses: [{ name: 'main', ready: false, restartCount: 0, state: { waiting: { reason } } }],
})

type Row = [name: string, cluster: Partial<Fixed>, findings: string[], first?: object]

async function check(cluster: Partial<Fixed>, nodes?: string[]) {
  return await checkCluster({ kubeconfig: await fixedCluster({ nodes: THREE, ...cluster }), nodes })
}

async function expectFindings(_: string, cluster: Partial<Fixed>, findings: string[], first: object = {}) {
  const report = await check(cluster)

  expect(linesOf(report)).toEqual(findings)
  expect(report.findings[0] ?? {}).toMatchObject(first)
}

describe('data', () => {
  it.each<Row>([
    [
      'the claim of a StatefulSet is being deleted',
      {
        apps: { bad: MEMBERS, twin: MEMBERS },
        claims: { ...claimsOf('bad', 3), ...claimsOf('twin', 3), 'data-bad-1': { isDeleted: true } },
      },
      ['claimDeleted bad b yes/refuses'],
      { kind: 'data', volumes: ['data-bad-1'], remedy: expect.stringContaining('kubectl patch pv/data-bad-1') },
    ],
    [
      'the claim of a Deployment is being deleted, which nothing creates again',
      {
        apps: { bad: { ...SPREAD, mounts: { '/data': 'bad' } }, twin: { ...SPREAD, mounts: { '/data': 'twin' } } },
        claims: { bad: { volume: MANY, isDeleted: true }, twin: { volume: MANY } },
      },
      ['claimDeleted bad a,b yes/refuses', 'podNotRecreated bad a,b yes/refuses'],
    ],
    [
      'a claim that is being deleted has a DaemonSet as its user, or ends with its pod anyway',
      {
        apps: {
          agent: { on: ['a'], kind: 'DaemonSet', mounts: { '/data': 'agent' } },
          twin: { ...SPREAD, mounts: { '/data': 'POD-own' } },
        },
        claims: {
          agent: { isDeleted: true },
          'twin-0-own': {
            isDeleted: true,
            metadata: { ownerReferences: [{ apiVersion: 'v1', kind: 'Pod', name: 'twin-0', uid: '1' }] },
          },
        },
      },
      [],
    ],
    [
      'a hostPath volume has no node affinity',
      {
        apps: {
          bad: { ...SPREAD, mounts: { '/data': 'bad' } },
          logs: { ...SPREAD, mounts: { '/var/log/app': 'logs' } },
          reader: {
            ...SPREAD,
            mounts: { '/data': { persistentVolumeClaim: { claimName: 'reader', readOnly: true } } },
          },
        },
        claims: Object.fromEntries(['bad', 'logs', 'reader'].map((name) => [name, { volume: hostPath('/mnt/data') }])),
      },
      ['dataLeftBehind bad a,b maybe/refuses', 'dataLeftBehind logs a,b maybe/refuses'],
      { kind: 'data', volumes: ['/mnt/data'] },
    ],
    [
      'a pod writes to a hostPath',
      {
        apps: {
          bad: { ...SPREAD, mounts: { '/data': hostPath('/srv/data') } },
          socket: {
            ...SPREAD,
            mounts: { '/a': hostPath('/var/run/docker.sock'), '/b': hostPath('/srv/api', 'Socket') },
          },
          logs: { ...SPREAD, mounts: { '/a': hostPath('/var/log/app') } },
          reader: {
            ...SPREAD,
            mounts: { '/data': hostPath('/srv/data') },
            container: { volumeMounts: [{ name: 'v0', mountPath: '/data', readOnly: true }] },
          },
          storage: { ...SPREAD, mounts: { '/host': hostPath('/'), '/engines': hostPath('/var/lib/engines') } },
          agent: { on: ['a'], kind: 'DaemonSet', mounts: { '/data': hostPath('/srv/data') } },
        },
      },
      ['dataLeftBehind bad a,b maybe/refuses', 'dataLeftBehind storage a,b maybe/refuses'],
    ],
    [
      'a pod is tied to the node of its hostPath',
      {
        apps: {
          one: { on: ['a'], mounts: { '/data': hostPath('/srv/data') }, spec: { nodeSelector: { [HOST]: 'a' } } },
          two: { on: ['b'], mounts: { '/data': 'two' } },
        },
        claims: { two: { volume: { ...hostPath('/mnt/data'), ...onlyOn(HOST, 'b') } } },
      },
      ['noOtherNode two b yes/yes', 'noOtherNode one a yes/yes'],
    ],
  ])('%s', expectFindings)

  it('finds the one deleted claim among very many, with a role that may not list them', async () => {
    const mounts = Object.fromEntries(Array.from({ length: 101 }, (_, index) => [`/${index}`, `claim-${index}`]))

    const [connecting, count] = [channel('undici:client:beforeConnect'), vi.fn()]
    connecting.subscribe(count)

    const report = await check({ apps: { bad: { on: ['a'], mounts } }, claims: { 'claim-100': { isDeleted: true } } })

    connecting.unsubscribe(count)
    expect(count.mock.calls.length).toBeLessThan(50)

    expect(report).toMatchObject({ unchecked: [], findings: { 0: { code: 'claimDeleted', volumes: ['claim-100'] } } })
  })

  it('says that it has not looked for deleted claims, if it may not', async () => {
    const report = await check({ apps: { db: MEMBERS }, without: ['persistentvolumeclaims'] })

    expect(report.unchecked).toMatchObject([{ question: expect.stringContaining('which claims are being deleted') }])
  })
})

describe('pods that do not come back', () => {
  it.each<Row>([
    [
      'the update of a Deployment is stuck',
      {
        apps: {
          bad: { ...SPREAD, update: waiting('ImagePullBackOff') },
          updating: { ...SPREAD, update: waiting('ContainerCreating') },
          sick: { on: ['a', 'b', 'c'], podStatuses: { 2: waiting('ImagePullBackOff') } },
        },
      },
      ['podNotRecreated bad a,b maybe/maybe'],
      { kind: 'outage', cause: 'updateStuck', reason: expect.stringContaining('ImagePullBackOff') },
    ],
    [
      'a volume suits no node any more',
      {
        nodes: { ...THREE, a: { labels: { rack: 'new' } } },
        apps: { bad: { on: ['a'], mounts: { '/data': 'bad' } }, twin: { on: ['a'], mounts: { '/data': 'twin' } } },
        claims: { bad: { volume: onlyOn('rack', 'old') }, twin: { volume: onlyOn('rack', 'new') } },
      },
      ['podNotRecreated bad a yes/refuses', 'noOtherNode bad a yes/yes', 'noOtherNode twin a yes/yes'],
      { kind: 'outage', cause: 'noSuitableNode' },
    ],
    [
      'a node got a taint after its pods, of which one can go elsewhere',
      {
        nodes: { ...THREE, d: { taint: 'dedicated' } },
        apps: { bad: { on: ['d'], spec: { nodeSelector: { [HOST]: 'd' } } }, twin: { on: ['a', 'd'] } },
      },
      ['podNotRecreated bad d yes/refuses', 'noOtherNode bad d yes/yes'],
    ],
    [
      'the first pod of an ordered StatefulSet is broken',
      {
        apps: {
          bad: { on: ['a', 'b', 'c'], kind: 'StatefulSet', podStatuses: { 0: waiting('ImagePullBackOff') } },
          half: { on: ['a', 'b', 'c'], kind: 'StatefulSet', podStatuses: { 1: waiting('ImagePullBackOff') } },
          twin: { on: ['a', 'b', 'c'], kind: 'StatefulSet', podStatuses: { 2: waiting('ImagePullBackOff') } },
        },
      },
      ['podNotRecreated bad b,c yes/stops', 'podNotRecreated half c yes/stops'],
      { kind: 'outage', cause: 'earlierPodBroken', remedy: 'Fix pod default/bad-0' },
    ],
    [
      'the first pod of a StatefulSet is terminating on a dead node',
      {
        nodes: { ...THREE, d: { ready: 'Unknown' } },
        apps: { bad: { on: ['d', 'a', 'b'], kind: 'StatefulSet' }, twin: { on: ['a', 'b', 'd'], kind: 'StatefulSet' } },
      },
      ['nodeNotReady d d yes/maybe', 'podNotRecreated bad a,b yes/stops'],
    ],
    [
      'the first lost pod uses up its budget',
      {
        nodes: { a: {}, b: {}, c: {}, d: {} },
        apps: {
          bad: { ...SPREAD, minAvailable: 1, update: waiting('ImagePullBackOff') },
          twin: { ...SPREAD, minAvailable: 1 },
        },
      },
      ['budgetUnhealthy bad b maybe/maybe', 'podNotRecreated bad a,b maybe/maybe'],
    ],
  ])('%s', expectFindings)

  it.each<[string, Partial<Fixed>, Partial<FixedApp>, string[]]>([
    ['may part', {}, {}, ['one', 'two']],
    ['have a pod affinity', {}, { spec: required('podAffinity', 'one') }, []],
    ['have a disk for many nodes', { claims: { shared: { volume: MANY } } }, {}, []],
    ['are on two nodes already', {}, { on: ['b'] }, []],
    ['are tied to their node by one of them', {}, { spec: { nodeSelector: { [HOST]: 'a' } } }, []],
    ['have only one other node', { nodes: { a: {}, b: {} } }, {}, []],
    ['are a workload and a job', {}, { kind: 'Job', spec: { restartPolicy: 'Never' } }, []],
  ])('two users of a disk that %s', async (_, cluster, second, names) => {
    const user = { on: ['a'], mounts: { '/data': 'shared' } }

    const { findings } = await check({
      claims: { shared: {} },
      apps: { one: user, two: { ...user, ...second } },
      ...cluster,
    })

    expect(findings.filter(({ code }) => code === 'podNotRecreated')).toMatchObject(
      names.map((name) => ({ subject: `Deployment default/${name}`, cause: 'sharedDisk', plain: 'maybe' })),
    )
  })

  it('names the budget that keeps one user of a disk, while the other has moved to the only other node', async () => {
    const { findings } = await check({
      nodes: { a: {}, b: {} },
      claims: { shared: {} },
      apps: { pair: { on: ['a', 'a'], mounts: { '/data': 'shared' }, minAvailable: 1 } },
    })

    expect(findings).toContainEqual(expect.objectContaining({ code: 'budgetUnhealthy', nodes: ['a'], plain: 'maybe' }))
    expect(findings).toContainEqual(expect.objectContaining({ cause: 'sharedDisk' }))
  })

  it('promises no end of an outage whose pod does not come back', async () => {
    const refused = { type: 'ReplicaFailure', status: 'True', reason: 'FailedCreate', message: 'a webhook denied it' }
    const report = await check({ apps: { bad: { on: ['a'], status: { conditions: [refused] } } } })

    expect(report.findings.map(({ kind, code }) => `${kind} ${code}`)).toEqual([
      'outage podNotRecreated',
      'outage singleReplica',
    ])
    expect(checkText(report, false, [])).toMatch(/Goes down.*\n.*would not come back.*\n.*bad\nAll causes/)
  })
})

describe('no false all-clear', () => {
  const NO_LIMIT = { budget: {}, budgetStatus: { expectedPods: 0, desiredHealthy: 0, disruptionsAllowed: 0 } }
  const PAIR: FixedApp = { on: ['a', 'a'], minAvailable: 1 }
  const DONE: FixedApp = { on: ['a'], kind: 'Job', podStatus: { phase: 'Succeeded' } }

  it.each<Row>([
    [
      'a budget has no limit',
      {
        apps: {
          bad: { ...SPREAD, ...NO_LIMIT },
          one: { on: ['c'], ...NO_LIMIT },
          twin: { ...SPREAD, minAvailable: 1 },
        },
      },
      ['budgetNeverAllows bad a,b yes/refuses', 'budgetNeverAllows one c yes/refuses'],
      { remedy: expect.stringContaining('{"spec":{"maxUnavailable":1}}') },
    ],
    [
      'an installer owns a budget',
      {
        apps: {
          bad: {
            ...SPREAD,
            minAvailable: 2,
            owner: 'Serving',
            workload: { strategy: { rollingUpdate: { maxSurge: 0 } } },
          },
          search: { ...MEMBERS, minAvailable: 3, owner: 'Search' },
          twin: { ...SPREAD, minAvailable: 1, owner: 'Serving' },
        },
      },
      ['budgetNeverAllows bad a,b yes/refuses', 'budgetOfOperator search a,b,c maybe/maybe'],
      { remedy: expect.stringMatching(/in its owner, Serving.operator.example.com main(?!.*kubectl)/) },
    ],
    [
      'most members of a StatefulSet share a node',
      {
        nodes: { ...THREE, d: {} },
        apps: {
          bad: { ...UNGUARDED, on: ['a', 'a', 'b'] },
          apart: UNGUARDED,
          guarded: { ...MEMBERS, on: ['a', 'a', 'b'] },
          loose: { ...MEMBERS, on: ['a', 'a', 'a'], minAvailable: 1 },
          pair: { ...UNGUARDED, on: ['a', 'b'] },
          stateless: { on: ['a', 'a', 'b'], kind: 'StatefulSet' },
        },
      },
      ['majorityOnOneNode bad a maybe/no', 'majorityOnOneNode loose a maybe/maybe'],
    ],
    [
      'the first drain brings two of three members together',
      {
        apps: { bad: UNGUARDED, guarded: MEMBERS, apart: { ...UNGUARDED, spec: required('podAntiAffinity', 'apart') } },
      },
      ['majorityOnOneNode bad b,c maybe/no', 'podWithoutNode apart a,b,c yes/yes'],
    ],
    [
      'two of three members have their volumes on one node',
      {
        apps: { bad: { ...UNGUARDED, on: ['a', 'a', 'b'] } },
        claims: { 'data-bad-0': { volume: onlyOn(HOST, 'a') }, 'data-bad-1': { volume: onlyOn(HOST, 'a') } },
      },
      ['majorityOnOneNode bad a maybe/maybe', 'podWithoutNode bad a yes/yes'],
    ],
    [
      'two replicas have a nodeName',
      { apps: { bad: { on: ['a', 'a'], spec: { nodeName: 'a' } }, twin: PAIR } },
      ['noOtherNode bad a yes/yes'],
      { cause: 'returnsToNode', remedy: 'Remove nodeName from its pod template' },
    ],
    [
      'a budget lets kubectl evict pods that return to their cordoned node',
      { apps: { bad: { ...PAIR, spec: { nodeSelector: { [HOST]: 'a' }, tolerations: [{ operator: 'Exists' }] } } } },
      ['budgetNeedsNode bad a no/refuses', 'noOtherNode bad a yes/stops'],
    ],
    [
      'a finished pod has a finalizer',
      {
        apps: {
          bad: { ...DONE, podMetadata: { finalizers: ['example.com/keep'] } },
          counted: { ...DONE, podMetadata: { finalizers: ['batch.kubernetes.io/job-tracking'] } },
          twin: DONE,
        },
      },
      ['podStuck bad-0 a maybe/no'],
    ],
  ])('%s', expectFindings)

  it.each<Row>([
    [
      'the anti-affinity of another pod keeps it from the other node',
      {
        nodes: { a: {}, b: {} },
        apps: { bad: PAIR, twin: PAIR, db: { on: ['b'], spec: required('podAntiAffinity', 'bad') } },
      },
      ['budgetNeedsNode bad a yes/yes'],
    ],
    [
      'a pod has a claim for a device',
      {
        apps: {
          bad: { ...PAIR, spec: { resourceClaims: [{ name: 'gpu', resourceClaimTemplateName: 'gpu' }] } },
          twin: PAIR,
        },
      },
      ['budgetNeedsNode bad a maybe/maybe', 'podWithoutNode bad a maybe/maybe'],
    ],
    [
      'a pod needs two devices',
      {
        nodes: {
          a: { offers: { [GPU]: '2', 'example.com/usb': '1' } },
          b: { offers: { [GPU]: '1', 'example.com/usb': '1' } },
        },
        apps: {
          bad: { on: ['a'], container: { resources: { requests: { [GPU]: '2' } } } },
          twin: { on: ['a'], container: { resources: { requests: { 'example.com/usb': '1' } } } },
        },
      },
      ['noOtherNode bad a yes/yes', 'singleReplica twin a yes/no'],
    ],
  ])('%s', async (_, cluster, findings) => {
    expect(linesOf(await check(cluster, ['a']))).toEqual(findings)
  })

  it.each([
    ['1', ['replicasGather bad c maybe/maybe']],
    ['2', []],
  ])('gathers pods with two devices each, unless the third node has enough: it has %s', async (count, findings) => {
    const nodes = { a: { offers: { [GPU]: count } }, b: { offers: { [GPU]: '2' } }, c: { offers: { [GPU]: '4' } } }
    const bad = { on: ['b', 'c'], container: { resources: { requests: { [GPU]: '2' } } } }

    const lines = linesOf(await check({ nodes, apps: { bad } }))

    expect(lines.filter((line) => !line.startsWith('podWithoutNode'))).toEqual(findings)
  })

  it.each([
    [1, [], [/lack capacity for its requests \(disks of disk.example.com: needs 1, at most 0 free\)/]],
    [2, [], []],
    [1, ['csinodes'], []],
  ])('counts the disks of a node that attaches %i, without the rights for %j', async (disks, without, reasons) => {
    const claimOf = (volumeHandle: string) => ({ volume: { csi: { driver: 'disk.example.com', volumeHandle } } })
    const { findings } = await check({
      nodes: { a: { disks: 2 }, b: { disks } },
      apps: { db: { on: ['a'], mounts: { '/data': 'db' } }, files: { on: ['b'], mounts: { '/data': 'files' } } },
      claims: { db: claimOf('db'), files: claimOf('files') },
      without,
    })

    const found = findings.filter(({ code, subject }) => code === 'noOtherNode' && subject.endsWith('/db'))
    expect(found.map(({ reason }) => reason)).toEqual(reasons.map((words) => expect.stringMatching(words)))
  })

  it('names the pod whose anti-affinity leaves no node', async () => {
    const apps = { bad: { on: ['a'] }, db: { on: ['b'], spec: required('podAntiAffinity', 'bad') } }

    const { findings } = await check({ nodes: { a: {}, b: {} }, apps }, ['a'])

    expect(findings).toMatchObject([{ code: 'noOtherNode', reason: expect.stringContaining('of pod default/db-0') }])
  })
})
