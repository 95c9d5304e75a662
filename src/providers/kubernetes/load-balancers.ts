import { z } from 'zod'
import type { ExternalService } from '../../core/drain/routes.ts'
import type { KubernetesApi } from './client/api.ts'
import { list, METADATA, understood } from './client/objects.ts'

const SERVICE = z.object({
  metadata: METADATA,
  spec: z
    .object({
      type: z.string().nullish(),
      externalTrafficPolicy: z.string().nullish(),
      selector: z.record(z.string(), z.string()).nullish(),
    })
    .nullish(),
  status: z.object({ loadBalancer: z.object({ ingress: z.array(z.unknown()).nullish() }).nullish() }).nullish(),
})

/** Filters the list itself, because only newer API servers can select Services by their type. */
export async function externalServices(
  api: KubernetesApi,
  namespace: string | null,
  signal: AbortSignal,
): Promise<ExternalService[]> {
  const doing = 'list the services'
  const read = (item: unknown): ExternalService[] => {
    const { metadata, spec, status } = understood(item, SERVICE, doing)
    if (spec?.type !== 'LoadBalancer' && spec?.type !== 'NodePort') return []
    const matchLabels = spec.selector ?? {}
    return [
      {
        namespace: metadata.namespace ?? 'default',
        name: metadata.name,
        selector: Object.keys(matchLabels).length === 0 ? null : { matchLabels, matchExpressions: [] },
        isLocal: spec.externalTrafficPolicy === 'Local',
        hasBalancer: spec.type === 'LoadBalancer' && Boolean(status?.loadBalancer?.ingress?.length),
      },
    ]
  }
  const within = namespace === null ? '' : `/namespaces/${encodeURIComponent(namespace)}`
  return (await list(api, { doing, path: `/api/v1${within}/services` }, read, signal)).items.flat()
}
