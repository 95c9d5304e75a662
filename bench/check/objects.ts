import type { KubeApi } from '../../simulation/kube-api.ts'
import { NODE_MILLI_CPU, type RandomApp, type RandomNode } from './random-cluster.ts'

export const NODES = '/api/v1/nodes'
export const PODS = '/api/v1/namespaces/default/pods'
export const BUDGETS = '/apis/policy/v1/namespaces/default/poddisruptionbudgets'
export const CLAIMS = '/api/v1/namespaces/default/persistentvolumeclaims'
const VOLUMES = '/api/v1/persistentvolumes'
const APPS = '/apis/apps/v1/namespaces/default'
const ACCOUNTS = '/api/v1/namespaces/default/serviceaccounts'
const DRA = '/apis/resource.k8s.io/v1'
const GPU = 'example.com/gpu'
const INSTALLER = { apiVersion: 'operator.example.com/v1', kind: 'Serving', name: 'main', uid: 'main' }
export const BAD_IMAGE = 'registry.example/app:typo'
const [HOST, ZONE] = ['kubernetes.io/hostname', 'topology.kubernetes.io/zone']

export async function createNode(
  api: KubeApi,
  { name, zone, devices }: RandomNode,
  labels: object = {},
): Promise<void> {
  const capacity = { cpu: `${NODE_MILLI_CPU}m`, memory: '16Gi', pods: '110', [GPU]: devices }
  const status = { capacity, allocatable: capacity, conditions: [{ type: 'Ready', status: 'True' }] }
  await api.ok('POST', NODES, { metadata: { name, labels: { [HOST]: name, [ZONE]: zone, ...labels } }, status })
  // The API server taints each new node as not Ready.
  await api.ok('PATCH', `${NODES}/${name}`, { spec: { taints: null } })
  if (devices === 0) return
  const pool = { name, generation: 1, resourceSliceCount: 1 }
  const offered = Array.from({ length: devices }, (_, index) => ({ name: `gpu-${index}` }))
  const spec = { driver: 'gpu.example.com', nodeName: name, pool, devices: offered }
  await api.call('POST', `${DRA}/resourceslices`, { metadata: { name }, spec })
}

export async function createApp(api: KubeApi, app: RandomApp): Promise<void> {
  const { name, kind, replicas, budgets, rule } = app
  const selector = { matchLabels: { app: name } }
  const template = { metadata: { labels: selector.matchLabels }, spec: podSpec(app) }
  const source = volumeOf(app)
  if (source) await createVolume(api, name, source)
  if (rule === 'noAccount') await api.call('POST', ACCOUNTS, { metadata: { name } })
  if (rule === 'deviceClaim') await offerDeviceClaims(api)
  if (kind === 'Pod') await api.ok('POST', PODS, { ...template, metadata: { ...template.metadata, name } })
  else {
    const spec = { selector, template, ...(kind !== 'DaemonSet' && { replicas }) }
    await api.ok('POST', `${APPS}/${kind.toLowerCase()}s`, { metadata: { name }, spec })
  }
  for (const [index, limit] of budgets.entries())
    await api.ok('POST', BUDGETS, {
      metadata: { name: `${name}-${index}`, ownerReferences: app.isInstalled ? [INSTALLER] : [] },
      spec: { ...limit, selector },
    })
}

/** Takes away what the running pods of an app no longer need, but its next pods do. */
export async function undermine(api: KubeApi, { name, rule, home }: RandomApp): Promise<void> {
  if (rule === 'deletedClaim') await api.ok('DELETE', `${CLAIMS}/${name}`)
  if (rule === 'noAccount') await api.call('DELETE', `${ACCOUNTS}/${name}`)
  if (rule === 'lostLabel') await api.ok('PATCH', `${NODES}/${home.name}`, { metadata: { labels: { [name]: null } } })
  if (!rule.endsWith('Update')) return
  const { spec } = await api.ok('GET', `${APPS}/deployments/${name}`)
  const containers = [{ ...spec.template.spec.containers[0], image: BAD_IMAGE }]
  await api.ok('PATCH', `${APPS}/deployments/${name}`, { spec: { template: { spec: { containers } } } })
}

/** The labels that the apps of the rule `lostLabel` need on this node. */
export function labelsFor(node: RandomNode, apps: readonly RandomApp[]): object {
  const selecting = apps.filter(({ rule, home }) => rule === 'lostLabel' && home === node)
  return Object.fromEntries(selecting.map(({ name }) => [name, 'here']))
}

async function offerDeviceClaims(api: KubeApi): Promise<void> {
  const [metadata, requests] = [{ name: 'gpu' }, [{ name: 'gpu', exactly: { deviceClassName: 'gpu' } }]]
  await api.call('POST', `${DRA}/deviceclasses`, { metadata, spec: {} })
  const spec = { spec: { devices: { requests } } }
  await api.call('POST', `${DRA}/namespaces/default/resourceclaimtemplates`, { metadata, spec })
}

function podSpec(app: RandomApp): object {
  const { name, milliCpu, rule, home } = app
  const [labelSelector, index] = [{ matchLabels: { app: name } }, Number(/\d+$/.exec(name)?.[0])]
  const source = volumeOf(app)
    ? { persistentVolumeClaim: { claimName: name } }
    : rule === 'hostPath' && { hostPath: { path: '/srv' } }
  const container = {
    name,
    image: 'registry.example/app:1',
    resources: { requests: { cpu: `${milliCpu}m` }, limits: rule === 'twoDevices' ? { [GPU]: 2 } : {} },
    ports: rule === 'hostPort' ? [{ containerPort: 80, hostPort: 8000 + index }] : [],
    volumeMounts: source ? [{ name: 'data', mountPath: '/data' }] : [],
  }
  const avoiding = (app: string): object => {
    const terms = [{ topologyKey: HOST, labelSelector: { matchLabels: { app } } }]
    return { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } } }
  }
  const spread = { maxSkew: 1, topologyKey: HOST, whenUnsatisfiable: 'DoNotSchedule', labelSelector }
  const cordon = { key: 'node.kubernetes.io/unschedulable', operator: 'Exists' }
  const rules: Partial<Record<RandomApp['rule'], object>> = {
    node: { nodeSelector: { [HOST]: home.name } },
    zone: { nodeSelector: { [ZONE]: home.zone } },
    apart: avoiding(name),
    spread: { topologySpreadConstraints: [spread] },
    priority: { priorityClassName: 'system-cluster-critical' },
    nodeName: { nodeName: home.name },
    toleratesCordon: { nodeSelector: { [HOST]: home.name }, tolerations: [cordon] },
    avoidsOther: avoiding(name.replace(/\d+$/, String(index + 1))),
    deviceClaim: { resourceClaims: [{ name: 'gpu', resourceClaimTemplateName: 'gpu' }] },
    noAccount: { serviceAccountName: name },
    lostLabel: { nodeSelector: { [name]: 'here' } },
  }
  return { containers: [container], volumes: source ? [{ name: 'data', ...source }] : [], ...rules[rule] }
}

function volumeOf({ name, rule, home }: RandomApp): { readonly accessModes: string[] } | undefined {
  const [accessModes, values] = [['ReadWriteOnce'], [home.name]]
  const nodeSelectorTerms = [{ matchExpressions: [{ key: HOST, operator: 'In', values }] }]
  const files = { accessModes: ['ReadWriteMany'], nfs: { server: 'files.example', path: '/' } }
  const sources = {
    localVolume: { accessModes, local: { path: '/data' }, nodeAffinity: { required: { nodeSelectorTerms } } },
    hostPathVolume: { accessModes, hostPath: { path: '/srv' } },
    sharedDisk: { accessModes, csi: { driver: 'disk.example.com', volumeHandle: name } },
    deletedClaim: files,
    members: files,
  }
  return Reflect.get(sources, rule)
}

async function createVolume(api: KubeApi, name: string, source: { readonly accessModes: string[] }): Promise<void> {
  const shared = { accessModes: source.accessModes, storageClassName: 'by-hand' }
  const spec = { ...shared, volumeName: name, resources: { requests: { storage: 1 } } }
  const finalizers = ['kubernetes.io/pvc-protection']
  const claim = await api.ok('POST', CLAIMS, { metadata: { name, finalizers }, spec })
  // Without the UID, a real controller that comes late finds the bound claim Lost, for good.
  const claimRef = { namespace: 'default', name, uid: claim.metadata.uid }
  await api.ok('POST', VOLUMES, {
    metadata: { name },
    spec: { ...shared, ...source, claimRef, capacity: { storage: 1 } },
  })
  // The embedded Kubernetes binds no claim.
  const bound = { metadata: { annotations: { 'pv.kubernetes.io/bind-completed': 'yes' } } }
  await api.ok('PATCH', `${CLAIMS}/${name}`, bound)
  await api.ok('PATCH', `${CLAIMS}/${name}/status`, { status: { phase: 'Bound' } })
}

export async function deleteAll(api: KubeApi): Promise<void> {
  const owners = ['deployments', 'replicasets', 'statefulsets', 'daemonsets', 'controllerrevisions']
  for (const path of [
    ...owners.map((one) => `${APPS}/${one}`),
    BUDGETS,
    CLAIMS,
    VOLUMES,
    PODS,
    NODES,
    `${DRA}/resourceslices`,
  ])
    await api.ok('DELETE', `${path}?gracePeriodSeconds=0`)
}
