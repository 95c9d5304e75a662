import { z } from 'zod'
import type { ClusterDns } from '../../../core/model/test-pod.ts'
import { unlessForbidden } from '../../../ports/errors.ts'
import type { KubernetesApi } from '../client/api.ts'
import { selectorText } from '../client/label-selector.ts'
import { list, METADATA, understood } from '../client/objects.ts'

const TEXT = z.string().nullish()
const ADDRESS = z.union([z.ipv4(), z.ipv6()]).optional().catch(undefined)
const CONDITIONS = z.array(z.object({ type: z.string(), status: z.string() })).nullish()
const POD = z.object({
  metadata: z.object({ creationTimestamp: TEXT, deletionTimestamp: TEXT }),
  spec: z.object({
    nodeName: TEXT,
    containers: z
      .array(z.object({ ports: z.array(z.object({ name: TEXT, containerPort: z.number() })).nullish() }))
      .nullish(),
  }),
  status: z.object({ phase: TEXT, podIP: ADDRESS, conditions: CONDITIONS }).nullish(),
})
const SERVICE = z.object({
  metadata: METADATA.pick({ labels: true }),
  spec: z.object({
    clusterIP: ADDRESS,
    selector: z.record(z.string(), z.string()).nullish(),
    ports: z.array(z.object({ port: z.number(), targetPort: z.union([z.number(), z.string()]).nullish() })).nullish(),
  }),
})
type Service = z.infer<typeof SERVICE>

const DNS_PORT = 53
const NAMESPACES = ['kube-system', 'openshift-dns'] as const
/** Most distributions use the first label, and the Helm chart of CoreDNS the second. */
const USUAL_NAMES = ['kube-dns', 'coredns']

/** Without the right to list Services, it looks for the pods by their usual label. */
export async function clusterDns(api: KubernetesApi, signal: AbortSignal): Promise<ClusterDns> {
  const read = async <T>(namespace: string, plural: string, schema: z.ZodType<T>, query = {}): Promise<T[]> => {
    const call = { doing: `list the DNS ${plural}`, path: `/api/v1/namespaces/${namespace}/${plural}`, query }
    return (await list(api, call, (item) => understood(item, schema, call.doing), signal)).items
  }
  const withPods = async (namespace: string, service?: Service): Promise<ClusterDns> => {
    const { clusterIP, selector, ports } = service?.spec ?? {}
    const labelSelector = selector
      ? selectorText({ matchLabels: selector, matchExpressions: [] })
      : `k8s-app in (${USUAL_NAMES})`
    const target = ports?.find(({ port }) => port === DNS_PORT)?.targetPort ?? DNS_PORT
    const pods = await read(namespace, 'pods', POD, { labelSelector })
    return { service: clusterIP, pods: pods.flatMap((pod) => dnsPod(pod, target)) }
  }
  for (const namespace of NAMESPACES) {
    const services = await unlessForbidden(read(namespace, 'services', SERVICE), () => [])
    const reachable = services.filter(({ spec }) => spec.clusterIP !== undefined)
    const service =
      reachable.find(({ metadata }) => USUAL_NAMES.includes(metadata.labels?.['k8s-app'] ?? '')) ??
      reachable.find(({ spec }) => spec.selector && spec.ports?.some(({ port }) => port === DNS_PORT))
    if (service) return withPods(namespace, service)
  }
  return withPods(NAMESPACES[0])
}

function dnsPod({ metadata, spec, status }: z.infer<typeof POD>, target: number | string): ClusterDns['pods'] {
  const isReady = status?.conditions?.some((one) => one.type === 'Ready' && one.status === 'True')
  const isOver = metadata.deletionTimestamp || status?.phase === 'Failed' || status?.phase === 'Succeeded'
  const ageSeconds = (Date.now() - Date.parse(metadata.creationTimestamp ?? '')) / 1000
  const named = spec.containers?.flatMap(({ ports }) => ports ?? []).find(({ name }) => name === target)
  const port = typeof target === 'number' ? target : (named?.containerPort ?? DNS_PORT)
  const address = isReady ? status?.podIP : undefined
  return spec.nodeName && !isOver
    ? [{ node: spec.nodeName, ageSeconds, address, ...(port !== DNS_PORT && { port }) }]
    : []
}
