import { createHash } from 'node:crypto'
import { z } from 'zod'
import { partsOf } from '../../core/workloads/workload.js'
import type { Workloads } from '../../ports/workloads.js'
import type { KubernetesApi } from './client/api.js'
import { objectPath } from './client/call.js'
import { isForbiddenByRules, oneLine } from './client/errors.js'
import { labelSelector, SELECTOR, selectorText } from './client/label-selector.js'
import { Mirror } from './client/mirror.js'
import { LIST, objectIn, PAGE } from './client/objects.js'
import { NEEDS, podNeeds } from './pods/pod-needs.js'
import { podRecord, readPod } from './pods/pod-record.js'

const TEXT = z.string().nullish()
const COUNT = z.number().nullish()
const WORKLOAD = z.object({
  metadata: z.object({ uid: TEXT, deletionTimestamp: TEXT, ownerReferences: z.array(z.unknown()).nullish() }),
  spec: z.object({ replicas: COUNT, minReadySeconds: COUNT, selector: SELECTOR, template: z.unknown() }),
  status: z
    .object({
      readyReplicas: COUNT,
      availableReplicas: COUNT,
      numberReady: COUNT,
      numberAvailable: COUNT,
      desiredNumberScheduled: COUNT,
      currentNumberScheduled: COUNT,
      updatedNumberScheduled: COUNT,
      conditions: z.array(z.object({ type: z.string(), status: z.string(), message: TEXT })).nullish(),
    })
    .nullish(),
})
const TEMPLATE = z.object({ spec: NEEDS })

/** In case the watch has missed a change. */
const LIST_PODS_EVERY_SECONDS = 60

export function kubernetesWorkloads(api: KubernetesApi): Workloads {
  return {
    workload: async (id, signal) => {
      const { kind, namespace, name } = partsOf(id)
      const call = { doing: `read ${id}`, path: objectPath('/apis/apps/v1', `${kind.toLowerCase()}s`, namespace, name) }
      const answer = await api.call(call, signal)
      if (isForbiddenByRules(answer)) return 'forbidden'
      if (answer.code === 404 && answer.status !== null) return 'gone'
      const { metadata, spec, status } = objectIn(answer, WORKLOAD, call.doing)
      if (metadata.deletionTimestamp) return 'gone'
      const template = TEMPLATE.safeParse(spec.template).data
      const failure = status?.conditions?.find((one) => one.type === 'ReplicaFailure' && one.status === 'True')
      const ready = status?.readyReplicas ?? status?.numberReady ?? 0
      const minReadySeconds = spec.minReadySeconds ?? 0
      return {
        ready,
        available: minReadySeconds === 0 ? ready : (status?.availableReplicas ?? status?.numberAvailable ?? 0),
        minReadySeconds,
        wanted: spec.replicas ?? status?.desiredNumberScheduled ?? 0,
        // `metadata.generation` would also change each time that an autoscaler sets the replicas.
        revision: createHash('sha256')
          .update(JSON.stringify([metadata.uid, spec.template]))
          .digest('hex')
          .slice(0, 8),
        selector: labelSelector(spec.selector),
        whyNoPods: failure?.message ? oneLine(failure.message) : null,
        ...(template && { placement: podNeeds(template.spec) }),
        ...((status?.updatedNumberScheduled ?? 0) < (status?.currentNumberScheduled ?? 0) && { isUpdating: true }),
        ...(metadata.ownerReferences?.length ? { hasOwner: true } : {}),
      }
    },
    keepPods: (namespace, selector, onChange) =>
      new Mirror(api, {
        what: `the pods of namespace ${namespace}`,
        path: `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods`,
        query: { labelSelector: selectorText(selector) },
        read: readPod,
        made: podRecord,
        beginsEverySeconds: LIST_PODS_EVERY_SECONDS,
      }).open(onChange),
    searchPods: async ({ namespace, selector, mostPods }, see, signal) => {
      const doing = `list the pods of ${namespace === null ? 'the cluster' : `namespace ${namespace}`}`
      const path = `/api/v1${namespace === null ? '' : `/namespaces/${encodeURIComponent(namespace)}`}/pods`
      const query: Record<string, string> = { limit: PAGE, ...(selector && { labelSelector: selectorText(selector) }) }
      for (let seen = 0; seen < mostPods; seen += Number(PAGE)) {
        const answer = await api.call({ doing, path, query }, signal)
        const { items, metadata } = objectIn(answer, LIST, doing)
        for (const item of items ?? []) see(podRecord(readPod(item), answer.dateMs ?? Date.now()))
        if (!metadata?.continue) return true
        query.continue = metadata.continue
      }
      return false
    },
  }
}
