import type { KubeApi } from '../../simulation/kube-api.js'
import { waitUntil } from '../../test/support/wait.js'
import { NODE_MILLI_CPU, type RandomApp, type RandomNode } from './random-cluster.js'

export const NODES = '/api/v1/nodes'
export const PODS = '/api/v1/namespaces/default/pods'
export const BUDGETS = '/apis/policy/v1/namespaces/default/poddisruptionbudgets'
const CLAIMS = '/api/v1/namespaces/default/persistentvolumeclaims'
const VOLUMES = '/api/v1/persistentvolumes'
const APPS = '/apis/apps/v1/namespaces/default'
const [HOST, ZONE] = ['kubernetes.io/hostname', 'topology.kubernetes.io/zone']

export async function createNode(api: KubeApi, { name, zone }: RandomNode): Promise<void> {
  const capacity = { cpu: `${NODE_MILLI_CPU}m`, memory: '16Gi', pods: '110' }
  const status = { capacity, allocatable: capacity, conditions: [{ type: 'Ready', status: 'True' }] }
  await api.ok('POST', NODES, { metadata: { name, labels: { [HOST]: name, [ZONE]: zone } }, status })
  // The API server taints each new node as not Ready.
  await api.ok('PATCH', `${NODES}/${name}`, { spec: { taints: null } })
}

export async function createApp(api: KubeApi, app: RandomApp): Promise<void> {
  const { name, kind, replicas, budgets, rule } = app
  const selector = { matchLabels: { app: name } }
  const template = { metadata: { labels: selector.matchLabels }, spec: podSpec(app) }
  if (rule === 'localVolume') await createLocalVolume(api, app)
  if (kind === 'Pod') await api.ok('POST', PODS, { ...template, metadata: { ...template.metadata, name } })
  else {
    const spec = { selector, template, ...(kind !== 'DaemonSet' && { replicas }) }
    await api.ok('POST', `${APPS}/${kind.toLowerCase()}s`, { metadata: { name }, spec })
  }
  for (const [index, limit] of budgets.entries())
    await api.ok('POST', BUDGETS, { metadata: { name: `${name}-${index}` }, spec: { ...limit, selector } })
}

function podSpec({ name, milliCpu, rule, home }: RandomApp): object {
  const labelSelector = { matchLabels: { app: name } }
  const container = {
    name,
    image: 'registry.example/app:1',
    resources: { requests: { cpu: `${milliCpu}m` } },
    ports: rule === 'hostPort' ? [{ containerPort: 80, hostPort: 8000 + Number(/\d+$/.exec(name)?.[0]) }] : [],
  }
  const apart = { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: HOST, labelSelector }] }
  const spread = { maxSkew: 1, topologyKey: HOST, whenUnsatisfiable: 'DoNotSchedule', labelSelector }
  const rules: Partial<Record<RandomApp['rule'], object>> = {
    node: { nodeSelector: { [HOST]: home.name } },
    zone: { nodeSelector: { [ZONE]: home.zone } },
    apart: { affinity: { podAntiAffinity: apart } },
    spread: { topologySpreadConstraints: [spread] },
    localVolume: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: name } }] },
    priority: { priorityClassName: 'system-cluster-critical' },
  }
  return { containers: [container], ...rules[rule] }
}

async function createLocalVolume(api: KubeApi, { name, home }: RandomApp): Promise<void> {
  const shared = { accessModes: ['ReadWriteOnce'], storageClassName: 'local' }
  const nodeSelectorTerms = [{ matchExpressions: [{ key: HOST, operator: 'In', values: [home.name] }] }]
  const source = { local: { path: '/data' }, nodeAffinity: { required: { nodeSelectorTerms } } }
  const claimRef = { namespace: 'default', name }
  await api.ok('POST', VOLUMES, {
    metadata: { name },
    spec: { ...shared, ...source, claimRef, capacity: { storage: 1 } },
  })
  const spec = { ...shared, volumeName: name, resources: { requests: { storage: 1 } } }
  await api.ok('POST', CLAIMS, { metadata: { name }, spec })
  const isBound = async (): Promise<boolean> => (await api.ok('GET', `${CLAIMS}/${name}`)).status.phase === 'Bound'
  await waitUntil(isBound, { for: `the volume of ${name}` })
}

export async function deleteAll(api: KubeApi): Promise<void> {
  const owners = ['deployments', 'replicasets', 'statefulsets', 'daemonsets', 'controllerrevisions']
  for (const path of [...owners.map((one) => `${APPS}/${one}`), BUDGETS, CLAIMS, VOLUMES, PODS, NODES])
    await api.ok('DELETE', `${path}?gracePeriodSeconds=0`)
}
