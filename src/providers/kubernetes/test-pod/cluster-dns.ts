import { z } from 'zod'
import type { ClusterDns } from '../../../core/model/test-pod.js'
import { PortError } from '../../../ports/errors.js'
import type { KubernetesApi } from '../client/api.js'
import { list, understood } from '../client/objects.js'

const TEXT = z.string().nullish()
const ADDRESS = z.union([z.ipv4(), z.ipv6()]).optional().catch(undefined)
const CONDITIONS = z.array(z.object({ type: z.string(), status: z.string() })).nullish()
const POD_OR_SERVICE = z.object({
  metadata: z.object({ creationTimestamp: TEXT, deletionTimestamp: TEXT }),
  spec: z.object({ nodeName: TEXT, clusterIP: ADDRESS }),
  status: z.object({ phase: TEXT, podIP: ADDRESS, conditions: CONDITIONS }).nullish(),
})

/** The names of these objects vary. Most distributions use the first label, and the Helm chart of CoreDNS the second. */
const query = { labelSelector: 'k8s-app in (kube-dns,coredns)' }

export async function clusterDns(api: KubernetesApi, signal: AbortSignal): Promise<ClusterDns> {
  const read = async (plural: string): Promise<z.infer<typeof POD_OR_SERVICE>[]> => {
    const call = { doing: `list the DNS ${plural}`, path: `/api/v1/namespaces/kube-system/${plural}`, query }
    return (await list(api, call, (item) => understood(item, POD_OR_SERVICE, call.doing), signal)).items
  }
  const [pods, services] = await Promise.all([
    read('pods'),
    read('services').catch((error: unknown) =>
      error instanceof PortError && error.notAllowed ? [] : Promise.reject(error),
    ),
  ])
  return {
    service: services.flatMap(({ spec }) => spec.clusterIP ?? [])[0],
    pods: pods.flatMap(({ metadata, spec: { nodeName: node }, status }) => {
      const isReady = status?.conditions?.some((one) => one.type === 'Ready' && one.status === 'True')
      const isOver = metadata.deletionTimestamp || status?.phase === 'Failed' || status?.phase === 'Succeeded'
      const ageSeconds = (Date.now() - Date.parse(metadata.creationTimestamp ?? '')) / 1000
      return node && !isOver ? { node, ageSeconds, address: isReady ? status?.podIP : undefined } : []
    }),
  }
}
