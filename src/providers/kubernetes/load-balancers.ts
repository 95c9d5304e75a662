import { z } from 'zod'
import type { KubernetesApi } from './client/api.js'
import { list, METADATA, understood } from './client/objects.js'

const SERVICE = z.object({
  metadata: METADATA,
  spec: z.object({ type: z.string().nullish() }).nullish(),
  status: z.object({ loadBalancer: z.object({ ingress: z.array(z.unknown()).nullish() }).nullish() }).nullish(),
})

/** Filters the list itself, because only newer API servers can select Services by their type. */
export async function balancedServices(api: KubernetesApi, signal: AbortSignal): Promise<string[]> {
  const doing = 'list the services'
  const read = (item: unknown): string[] => {
    const { metadata, spec, status } = understood(item, SERVICE, doing)
    const hasBalancer = spec?.type === 'LoadBalancer' && status?.loadBalancer?.ingress?.length
    return hasBalancer ? [`${metadata.namespace}/${metadata.name}`] : []
  }
  return (await list(api, { doing, path: '/api/v1/services' }, read, signal)).items.flat()
}
