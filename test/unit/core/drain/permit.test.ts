import { describe, expect, it } from 'vitest'
import { filesAmong, NO_LOSS, unaccepted } from '../../../../src/core/drain/permit.ts'
import type { Ending } from '../../../../src/core/drain/what-ends.ts'
import { podRecord, readPod } from '../../../../src/providers/kubernetes/pods/pod-record.ts'

const MOVES: Ending = { isEvicted: true, moves: true }
const STAYS: Ending = { isEvicted: true, moves: false }
const EMPTY_DIR = { emptyDir: {} }
const IN_MEMORY = { emptyDir: { medium: 'Memory' } }
const EPHEMERAL = { ephemeral: { volumeClaimTemplate: { spec: {} } } }
const onHost = (path: string) => ({ hostPath: { path } })

function podWith(volume: object, mountPath: string, options: Record<string, unknown> = {}) {
  const { kind = 'StatefulSet', annotations = {}, isPrepared, readOnly } = options
  const container = { name: 'main', image: 'app', volumeMounts: [{ name: 'files', mountPath, readOnly }] }
  const ownerReferences = [{ apiVersion: 'apps/v1', kind, name: 'db', uid: 'owner', controller: true }]
  const pod = {
    metadata: { namespace: 'shop', name: 'db-0', uid: 'pod', resourceVersion: '1', annotations, ownerReferences },
    spec: {
      nodeName: 'w-1',
      restartPolicy: 'Always',
      containers: [container],
      initContainers: isPrepared ? [{ ...container, name: 'init' }] : [],
      volumes: [{ name: 'files', ...volume }],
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
    [IN_MEMORY, '/data'],
    [EPHEMERAL, '/data'],
  ])('has data: %j at %s', (volume, path) => {
    expect(atRisk(podWith(volume, path), STAYS)).toEqual([path])
  })

  it.each([
    ['/tmp', 'any'],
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
    'has none that an init container puts into %s',
    (path) => {
      expect(atRisk(podWith(EMPTY_DIR, path, { isPrepared: true }))).toEqual([])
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
  ])('has data at %s, which an init container only prepares', (path) => {
    expect(atRisk(podWith(EMPTY_DIR, path, { isPrepared: true }))).toEqual([path])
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

  it('is lost with the temporary disk only if it is on it', () => {
    const fate = { ...STAYS, erasesTempDisk: true }

    expect(['/mnt/db', '/srv/db'].map((path) => atRisk(podWith(onHost(path), '/data'), fate))).toEqual([
      ['/mnt/db'],
      [],
    ])
  })

  it.each([
    ['/var/lib/cilium', { kind: 'DaemonSet' }],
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
