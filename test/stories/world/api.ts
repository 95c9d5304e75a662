// The API server of `simulation`, without HTTP.

import type { KubeAnswer, KubeObject } from '../../../simulation/kube-api.ts'
import { ApiError, notFound } from '../../../simulation/kubernetes/objects/api-error.ts'
import { readDeleteOptions } from '../../../simulation/kubernetes/objects/delete-options.ts'
import { deleteObject } from '../../../simulation/kubernetes/objects/deletion.ts'
import { evictPod } from '../../../simulation/kubernetes/objects/eviction.ts'
import { parseLabelSelector } from '../../../simulation/kubernetes/objects/label-selector.ts'
import type { Registry } from '../../../simulation/kubernetes/objects/registry.ts'
import { mergePatch } from '../../../simulation/kubernetes/patches/merge-patch.ts'
import { fieldSelectorIn, isDryRun, readRequest } from '../../../simulation/kubernetes/server/api-request.ts'
import type { Api } from '../../support/operators/operator.ts'
import { asWorld } from '../virtual/clock.ts'
import { asPayload } from '../virtual/execution.ts'

type Body = Record<string, unknown>

const WEBHOOK_IS_DOWN = 'Internal error occurred: failed calling webhook "policy.example.com": no endpoints available'

const NODE_LEASE = /\/kube-node-lease\/leases\/([^?]+)/

/** The Lease of a node is worked out for each read, because its renewals would cost most of a story's time. */
export function apiOf(registry: Registry, isWebhookDown: () => boolean, renewalOf: (node: string) => Date): Api {
  const call = async (method: string, path: string, body?: unknown): Promise<KubeAnswer> => {
    try {
      if (method === 'PATCH' && path.includes('/pods/') && isWebhookDown())
        throw new ApiError(500, 'InternalError', WEBHOOK_IS_DOWN)
      const [, name] = NODE_LEASE.exec(path) ?? []
      const lease = name && { metadata: { name }, spec: { renewTime: renewalOf(name) } }
      return {
        status: 200,
        body: lease ?? (await asWorld(() => serve(registry, method, path, asPayload(body as Body)))),
      } as KubeAnswer
    } catch (error) {
      if (!(error instanceof ApiError)) throw error
      return { status: error.code, body: error.status } as KubeAnswer
    }
  }
  return { call, list: async <T = KubeObject>(path: string): Promise<T[]> => (await call('GET', path)).body.items }
}

function serve(registry: Registry, method: string, path: string, body: Body): unknown {
  const { store } = registry
  // All apps of a story have one namespace, also its DNS.
  const request = readRequest(
    method,
    path.replace('/kube-system/pods?labelSelector=k8s-app', '/default/pods?labelSelector=k8s-app'),
  )
  if (!('resource' in request)) throw new Error(`stories do not serve ${method} ${path}`)
  const { verb, resource, subresource, namespace, name, query } = request
  const space = resource.namespaced ? namespace : ''
  if (verb === 'list') {
    const [fields, hasLabels] = [fieldSelectorIn(query, resource), parseLabelSelector(query.get('labelSelector') ?? '')]
    return {
      items: store.list(resource, space).filter((one) => fields.matches(one) && hasLabels(one.metadata.labels ?? {})),
    }
  }
  if (subresource === 'eviction')
    return evictPod(store, { namespace, name, eviction: body, dryRun: isDryRun(query) }, new AbortController().signal)
  const found = store.find(resource, space, name)
  if (verb === 'create' || (verb === 'update' && !found))
    return registry.create(resource, space, body, { dryRun: isDryRun(query) })
  if (!found) throw notFound(resource, name)
  if (verb === 'get' || isDryRun(query)) return found
  if (verb === 'delete') return deleteObject(store, resource, space, name, readDeleteOptions(body))
  return registry.update(resource, space, name, (old) => (verb === 'patch' ? mergePatch({ ...old }, body) : body))
}
