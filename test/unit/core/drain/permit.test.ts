import { describe, expect, it } from 'vitest'
import { installationsOf, TUNED } from '../../../../bench/price/installations.ts'
import { priceOf } from '../../../../bench/price/judge.ts'
import { withLastRuns } from '../../../../src/activities/workloads/read-last-runs.ts'
import {
  filesAmong,
  NO_LOSS,
  namesToAccept,
  permit,
  sayRefused,
  unaccepted,
} from '../../../../src/core/drain/permit.ts'
import type { Ending } from '../../../../src/core/drain/what-ends.ts'
import { splitAtCommands } from '../../../../src/core/text/commands-in-text.ts'
import { podRecord, readPod } from '../../../../src/providers/kubernetes/pods/pod-record.ts'
import { deadline } from '../../../support/deadline.ts'

const MOVES: Ending = { isEvicted: true, moves: true }
const STAYS: Ending = { isEvicted: true, moves: false }
const EMPTY_DIR = { emptyDir: {} }
const IN_MEMORY = { emptyDir: { medium: 'Memory' } }
const EPHEMERAL = { ephemeral: { volumeClaimTemplate: { spec: {} } } }
const CLAIM = { persistentVolumeClaim: { claimName: 'db' } }
const onHost = (path: string) => ({ hostPath: { path } })

function podWith(volume: object, mountPath: string, options: Record<string, unknown> = {}) {
  const { kind = 'StatefulSet', namespace = 'shop', annotations = {}, isPrepared, readOnly, beside } = options
  const container = { name: 'main', image: 'app', volumeMounts: [{ name: 'files', mountPath, readOnly }] }
  const ownerReferences = [{ apiVersion: 'apps/v1', kind, name: 'db', uid: 'owner', controller: true }]
  const pod = {
    metadata: { namespace, name: 'db-0', uid: 'pod', resourceVersion: '1', annotations, ownerReferences },
    spec: {
      nodeName: 'w-1',
      restartPolicy: 'Always',
      containers: [
        container,
        ...(beside ? [{ name: 'other', volumeMounts: [{ name: 'other', mountPath: '/other' }] }] : []),
      ],
      initContainers: isPrepared ? [{ ...container, name: 'init' }] : [],
      volumes: [{ name: 'files', ...volume }, ...(beside ? [{ name: 'other', ...beside }] : [])],
    },
    status: {
      phase: 'Running',
      containerStatuses: [{ name: 'main', ready: true, restartCount: 0, state: { running: {} } }],
    },
  }
  return podRecord(readPod(pod), 0)
}

const atRisk = (pod: ReturnType<typeof podWith>, fate = MOVES, policy = {}) =>
  filesAmong(unaccepted(pod, fate, { ...NO_LOSS, ...policy })).map(({ path }) => path)

describe('a volume that ends with its pod', () => {
  it.each([
    [EMPTY_DIR, '/var/lib/postgresql/data'],
    [EMPTY_DIR, '/var/lib/zookeeper/log'],
    [EMPTY_DIR, '/datalog'],
    [EMPTY_DIR, '/templates'],
    [EMPTY_DIR, '/srv/runner-data'],
    [EMPTY_DIR, '/config'],
    [EMPTY_DIR, '/home/jovyan'],
    [EMPTY_DIR, '/var/lib/kafka/controller'],
    [EMPTY_DIR, '/tmp/kafka-logs'],
    [EMPTY_DIR, '/tmp/kraft-combined-logs'],
    [EMPTY_DIR, '/tmp/zookeeper'],
    [EMPTY_DIR, '/var/run/etcd'],
    [EMPTY_DIR, '/tmp/pgdata'],
    [IN_MEMORY, '/data'],
    [EPHEMERAL, '/data'],
  ])('has data: %j at %s', (volume, path) => {
    expect(atRisk(podWith(volume, path), STAYS)).toEqual([path])
  })

  it.each([
    ['/tmp', 'any'],
    ['/var/run/postgresql', 'a socket'],
    ['/run/udev/data', 'udev'],
    ['/var/cache/nginx', 'a cache'],
    ['/var/log/app', 'logs'],
    ['/etc/istio/proxy', 'Istio'],
    ['/var/lib/istio/data', 'Istio'],
    ['/var/run/linkerd/identity/end-entity', 'Linkerd'],
    ['/helm-working-dir', 'Argo CD'],
    ['/app/cmp-server/plugins', 'Argo CD'],
    ['/app/config/gpg/keys', 'Argo CD'],
    ['/home/argocd', 'Argo CD'],
    ['/shared', 'Argo CD'],
  ])('has none at %s (%s)', (path) => {
    expect(atRisk(podWith(EMPTY_DIR, path))).toEqual([])
  })

  it.each(['/dist', '/datadog-lib', '/otel-auto-instrumentation-java'])(
    'has none that an init container puts into %s, if the data has a claim',
    (path) => {
      expect(atRisk(podWith(EMPTY_DIR, path, { isPrepared: true, beside: CLAIM }))).toEqual([])
      expect(atRisk(podWith(EMPTY_DIR, path, { isPrepared: true }))).toEqual([path])
    },
  )

  it.each([
    '/var/lib/mysql',
    '/pgdata',
    '/nexus-data',
    '/influxdb',
    '/var/jenkins_home',
    '/prometheus',
    '/qdrant/storage',
    '/qdrant/snapshots',
  ])('has data at %s, which an init container only prepares', (path) => {
    expect(atRisk(podWith(EMPTY_DIR, path, { isPrepared: true, beside: CLAIM }))).toEqual([path])
  })
})

describe('a hostPath', () => {
  it.each(['/srv/docker/postgres', '/var/lib/mysql', '/opt/data', '/usr/share/elasticsearch/data'])(
    '%s is lost only if its pod moves',
    (path) => {
      const pod = podWith(onHost(path), '/data')

      expect([atRisk(pod), atRisk(pod, STAYS), atRisk(pod, { ...STAYS, erasesDisk: true })]).toEqual([
        [path],
        [],
        [path],
      ])
    },
  )

  it.each([
    ['/tmp/kafka-logs', {}],
    ['/srv/logs', {}],
    ['/etc/letsencrypt', {}],
    ['/run/media/usb/photos', {}],
    ['/usr/share/nginx/html', {}],
    ['/var/lib/rook/rook-ceph/osd-0', { beside: CLAIM }],
    ['/var/lib/docker/volumes/db', {}],
    ['/var/lib/mysql', { beside: onHost('/') }],
    ['/var/lib/mysql', { beside: onHost('/var/log') }],
    ['/var/lib/minio', { kind: 'DaemonSet' }],
    ['/mnt/minio', { kind: 'DaemonSet', namespace: 'kube-system' }],
  ])('%s has data of %j, wherever it is mounted', (path, options) => {
    expect(atRisk(podWith(onHost(path), '/tmp', options), { ...MOVES, erasesDisk: true })).toEqual([path])
  })

  it('stays text in the refusal, and in the name that gives it up', () => {
    const pod = podWith(onHost('/srv/a,b; run: kubectl delete ns shop'), '/data')
    const harms = unaccepted(pod, MOVES, NO_LOSS)

    expect(splitAtCommands(sayRefused(pod, harms, NO_LOSS))).toHaveLength(1)
    expect(namesToAccept(pod, harms)).toEqual(['shop/db:*/srv/a*b*run*kubectl*delete*ns*shop*'])
    expect(atRisk(pod, MOVES, { mayLoseData: namesToAccept(pod, harms) })).toEqual([])
  })

  it('is lost with the temporary disk only if it can be on it', () => {
    const fate = { ...STAYS, erasesTempDisk: true }

    expect(['/mnt/db', '/nvme/db', '/srv/db'].map((path) => atRisk(podWith(onHost(path), '/data'), fate))).toEqual([
      ['/mnt/db'],
      ['/nvme/db'],
      [],
    ])
  })

  it.each([
    ['/var/lib/cilium', { kind: 'DaemonSet', namespace: 'kube-system' }],
    ['/mnt', { kind: 'DaemonSet', beside: onHost('/var/lib/kubelet/') }],
    ['/var/lib/rook/rook-ceph/crash', {}],
    ['/var/lib/rook/rook-ceph/db', { beside: CLAIM }],
    ['/etc/localtime', {}],
    ['/var/run/docker.sock', {}],
    ['/var/log', {}],
    ['/usr/share/zoneinfo', {}],
    ['/srv/music', { readOnly: true }],
  ])('%s has no data of %j', (path, options) => {
    expect(atRisk(podWith(onHost(path), '/host', options), { ...MOVES, erasesDisk: true })).toEqual([])
  })
})

it.each([
  [{}, { mayLoseData: ['shop/db'] }, []],
  [{}, { mayLoseData: ['shop/*'] }, []],
  [{}, { mayLoseData: ['shop/d', 'other/db'] }, ['/data']],
  [{}, { mayLoseData: ['shop/db:/data'] }, []],
  [{}, { mayLoseData: ['shop/db:/data/'] }, []],
  [{}, { mayLoseData: ['shop/db:/', 'shop/db:/data/x', 'other/db:/data'] }, ['/data']],
  [{}, { mayLoseData: ['shop/db:*'] }, ['/data']],
  [{}, { isUnavoidable: true }, []],
  [{}, { isUnavoidable: true, keepsDisk: true }, ['/data']],
  [{}, { emptyDir: 'delete' }, []],
  [{ 'safe-to-evict': 'true' }, {}, []],
  [{ 'safe-to-evict': 'false' }, {}, ['/data']],
  [{ 'safe-to-evict-local-volumes': 'other,files' }, {}, []],
  [{ 'safe-to-evict-local-volumes': 'other' }, {}, ['/data']],
])('with the annotations %j and the policy %j, a drain protects %j', (own, policy, paths) => {
  const annotations = Object.fromEntries(
    Object.entries(own).map(([key, value]) => [`cluster-autoscaler.kubernetes.io/${key}`, value]),
  )

  expect(atRisk(podWith(EMPTY_DIR, '/data', { annotations }), MOVES, policy)).toEqual(paths)
})

it('the switch for all emptyDirs gives up no hostPath', () => {
  expect(atRisk(podWith(onHost('/srv/db'), '/data'), MOVES, { emptyDir: 'delete' })).toEqual(['/srv/db'])
})

it('a folder gives up neither another folder nor the protection from a second writer', () => {
  const pod = podWith(EMPTY_DIR, '/data', { beside: EMPTY_DIR })
  const accepting = (...mayLoseData: string[]) => ({ ...NO_LOSS, mayLoseData })
  const both = accepting('shop/db:/data', 'shop/db:/other')

  expect(atRisk(pod, MOVES, accepting('shop/db:/data'))).toEqual(['/other'])
  expect([permit(pod, MOVES, both), permit(pod, { ...MOVES, overlaps: true }, both)]).toEqual([pod, null])
  expect(permit(pod, { ...MOVES, overlaps: true }, accepting('shop/db'))).toBe(pod)
})

it.each([
  ['/cache, /data/', []],
  ['/cache', ['/data']],
  ['', ['/data']],
])('with the scratch folders "%s", a drain protects %j', (folders, paths) => {
  expect(atRisk(podWith(EMPTY_DIR, '/data', { annotations: { 'noderoll.io/scratch': folders } }))).toEqual(paths)
})

it.each([
  [['--entryPoints.web.address=:8000'], []],
  [['--certificatesresolvers.le.acme.storage=/data/acme.json'], ['/data']],
])('in the Traefik of k3s with %j, a drain protects %j', (args, paths) => {
  const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'traefik-1', controller: true }]
  const labels = { 'pod-template-hash': '1' }
  const pod = {
    metadata: { namespace: 'kube-system', name: 'traefik-1-a', labels, ownerReferences },
    spec: {
      containers: [{ args, volumeMounts: [{ name: 'data', mountPath: '/data' }] }],
      volumes: [{ name: 'data', ...EMPTY_DIR }],
    },
    status: { phase: 'Running', containerStatuses: [{ name: 'traefik', state: { running: {} } }] },
  }

  expect(atRisk(podRecord(readPod(pod), 0))).toEqual(paths)
})

it('protects all data of common installations, and refuses few without any', () => {
  const prices = TUNED.flatMap(installationsOf).map((one) => ({ name: one.name, ...priceOf(one) }))

  expect(prices.flatMap(({ unprotected, mistakenKinds }) => [...unprotected, ...mistakenKinds])).toEqual([])
  expect(prices.filter(({ isWronglyCleared }) => isWronglyCleared)).toEqual([])
  expect(prices.flatMap(({ name, isRefused, hasData }) => (isRefused && !hasData ? name : []))).toEqual([
    'kubeadm with Longhorn',
    'elasticsearch',
    'opensearch',
  ])
})

it('names a folder in any script by itself', () => {
  const pod = podWith(EMPTY_DIR, '/загрузки')

  expect(namesToAccept(pod, unaccepted(pod, MOVES, NO_LOSS))).toEqual(['shop/db:/загрузки'])
})

it.each([
  ['Workflow', {}, false, ['run'], 'ci/nightly-x'],
  ['Workflow', { livenessProbe: {} }, true, ['run'], 'ci/nightly-x'],
  ['TaskRun', {}, true, ['run'], 'ci/nightly-x'],
  ['SparkApplication', {}, true, ['run'], 'ci/nightly-x'],
  ['EphemeralRunner', {}, false, ['run'], 'ci/nightly-*'],
  ['AutoscalingListener', {}, false, ['data'], 'ci/nightly-x:/data'],
  ['Database', { livenessProbe: {} }, false, ['data'], 'ci/nightly-x:/data'],
  ['Database', {}, true, ['data'], 'ci/nightly-x:/data'],
])('the pod of a %s without restarts, with %j (a PDB: %s), loses %j', async (kind, probes, hasBudget, kinds, name) => {
  const ownerReferences = [{ apiVersion: 'example.com/v1', kind, name: 'nightly-x', controller: true }]
  const containers = [{ ...probes, volumeMounts: [{ name: 'data', mountPath: '/data' }] }]
  const wire = {
    metadata: { namespace: 'ci', name: 'nightly-x', ownerReferences },
    spec: { nodeName: 'w-1', restartPolicy: 'Never', containers, volumes: [{ name: 'data', ...EMPTY_DIR }] },
    status: { phase: 'Running', containerStatuses: [{ name: 'main', state: { running: {} } }] },
  }
  const budgets = hasBudget ? [{ namespace: 'ci', selector: { matchLabels: {}, matchExpressions: [] } }] : []
  const cluster = { budgets: async () => budgets } as never

  const [pod = podRecord(readPod(wire), 0)] = await withLastRuns(cluster, [podRecord(readPod(wire), 0)], deadline(), [])

  const harms = unaccepted(pod, MOVES, NO_LOSS)
  expect([harms.map((one) => one.kind), namesToAccept(pod, harms)]).toEqual([kinds, [name]])
})
