import { z } from 'zod'
import type { ServiceNames } from '../../core/safety/service-names.ts'
import type { KubernetesApi } from './client/api.ts'
import { list, METADATA, understood } from './client/objects.ts'

const TEXT = z.string().nullish()
const TEXTS = z.array(z.string()).nullish()
const SELECTOR = z.record(z.string(), z.string()).nullish()
const INGRESS = z.array(z.object({ ip: TEXT, hostname: TEXT })).nullish()
const PORTS = z.array(z.object({ port: z.number() })).nullish()
const SERVICE = z.object({
  metadata: METADATA,
  spec: z
    .object({ type: TEXT, clusterIPs: TEXTS, externalIPs: TEXTS, externalName: TEXT, selector: SELECTOR, ports: PORTS })
    .nullish(),
  status: z.object({ loadBalancer: z.object({ ingress: INGRESS }).nullish() }).nullish(),
})

export async function serviceNames(api: KubernetesApi, signal: AbortSignal): Promise<ServiceNames[]> {
  const doing = 'list the services'
  const read = (item: unknown): ServiceNames => {
    const { metadata, spec, status } = understood(item, SERVICE, doing)
    const ofBalancer = status?.loadBalancer?.ingress?.flatMap(({ ip, hostname }) => [ip ?? [], hostname ?? []].flat())
    return {
      namespace: metadata.namespace ?? 'default',
      name: metadata.name,
      clusterIps: spec?.clusterIPs ?? [],
      externalAddresses: [...(spec?.externalIPs ?? []), ...(ofBalancer ?? [])],
      ports: spec?.ports?.map(({ port }) => port) ?? [],
      aliasOf: spec?.externalName || null,
      hasSelector: Object.keys(spec?.selector ?? {}).length > 0,
      selector: spec?.selector ?? {},
      isExternal: spec?.type === 'LoadBalancer' || spec?.type === 'NodePort' || Boolean(spec?.externalIPs?.length),
    }
  }
  return (await list(api, { doing, path: '/api/v1/services' }, read, signal)).items
}
