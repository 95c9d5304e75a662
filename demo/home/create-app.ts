import { DNS_LABELS } from '../../simulation/cluster-dns.ts'
import type { KubeApi } from '../../simulation/kube-api.ts'
import { POD_TIMES } from '../../simulation/kubelets/pod-object.ts'
import { type App, NODE_WITH_LOCAL_VOLUME, type Storage } from './apps.ts'

export const QUICK_STOP = { [POD_TIMES.stopMs]: '500' }

/** Creates the workload with its volumes, its budget and its Service. */
export async function createApp(api: KubeApi, namespace: string, name: string, app: App): Promise<void> {
  const { kind = 'Deployment', replicas = 1, strategy, claims = [], minAvailable } = app
  const metadata = { name, labels: { 'app.kubernetes.io/managed-by': 'Helm' } }
  const selector = { matchLabels: { app: name } }
  const create = (group: string, plural: string, spec: object): Promise<unknown> =>
    api.ok('POST', `${group}/namespaces/${namespace}/${plural}`, { metadata, spec })

  for (const storage of claims) await createClaim(api, namespace, `${name}-${storage}`, storage)
  await create('/apis/apps/v1', `${kind.toLowerCase()}s`, {
    selector,
    template: templateOf(name, app),
    ...(kind !== 'DaemonSet' && { replicas }),
    ...(strategy && { strategy: { type: strategy } }),
  })
  if (minAvailable) await create('/apis/policy/v1', 'poddisruptionbudgets', { minAvailable, selector })
  if (app.hasLoadBalancer) {
    const balancer = { type: 'LoadBalancer', externalTrafficPolicy: 'Local', ports: [{ port: 443 }] }
    await create('/api/v1', 'services', { ...balancer, selector: selector.matchLabels })
  }
}

function templateOf(name: string, { claims = [], emptyDir, needs, isCritical, isNeverReady }: App): object {
  const volumes = [
    ...claims.map((one) => ({ name: one, path: `/${one}`, persistentVolumeClaim: { claimName: `${name}-${one}` } })),
    ...(emptyDir ? [{ name: emptyDir === '/tmp' ? 'tmp' : 'storage', path: emptyDir, emptyDir: {} }] : []),
  ]
  const container = {
    name,
    image: `registry.example/${name}:1`,
    readinessProbe: { tcpSocket: { port: 80 } },
    resources: { requests: { cpu: '30m', memory: '128Mi' } },
    volumeMounts: volumes.map((one) => ({ name: one.name, mountPath: one.path })),
  }
  return {
    metadata: {
      labels: { app: name, ...(name === 'coredns' && DNS_LABELS) },
      annotations: { ...QUICK_STOP, ...(isNeverReady && { 'simulation.noderoll.io/never-ready': 'true' }) },
    },
    spec: {
      containers: [container],
      volumes: volumes.map(({ path: _, ...volume }) => volume),
      ...(needs && { nodeSelector: { [needs]: 'true' } }),
      ...(isCritical && { priorityClassName: 'system-cluster-critical' }),
    },
  }
}

async function createClaim(api: KubeApi, namespace: string, name: string, storage: Storage): Promise<void> {
  const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'In', values: [NODE_WITH_LOCAL_VOLUME] }]
  const source = {
    longhorn: { csi: { driver: 'driver.longhorn.io', volumeHandle: name } },
    nfs: { nfs: { server: 'files.example', path: `/${name}` } },
    local: {
      hostPath: { path: `/opt/local-path/${name}` },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
    },
  }[storage]
  const shared = { accessModes: [storage === 'nfs' ? 'ReadWriteMany' : 'ReadWriteOnce'], storageClassName: storage }
  await api.ok('POST', '/api/v1/persistentvolumes', {
    metadata: { name },
    spec: { ...shared, ...source, capacity: { storage: '1Gi' }, claimRef: { namespace, name } },
  })
  await api.ok('POST', `/api/v1/namespaces/${namespace}/persistentvolumeclaims`, {
    metadata: { name },
    spec: { ...shared, volumeName: name, resources: { requests: { storage: '1Gi' } } },
  })
}
