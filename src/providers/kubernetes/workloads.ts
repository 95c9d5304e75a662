import { createHash } from 'node:crypto'
import { z } from 'zod'
import { keyOf } from '../../core/model/machine-key.ts'
import { podName } from '../../core/model/pods.ts'
import { SCRATCH_MARK } from '../../core/model/scratch.ts'
import type { Replicas } from '../../core/model/workload-state.ts'
import { partsOf, type Workload } from '../../core/workloads/workload.ts'
import { isForbidden } from '../../ports/errors.ts'
import { withSlowReads } from '../../ports/slow-reads.ts'
import type { ListedWorkload, Workloads } from '../../ports/workloads.ts'
import type { KubernetesApi } from './client/api.ts'
import { objectPath } from './client/call.ts'
import { isForbiddenByRules } from './client/errors.ts'
import { labelSelector, SELECTOR, selectorText } from './client/label-selector.ts'
import { list, METADATA, objectIn, pagesOf, understood } from './client/objects.ts'
import { podTemplates } from './pod-templates.ts'
import type { PodCache } from './pods/pod-cache.ts'
import { NEEDS, podNeeds } from './pods/pod-needs.ts'
import { podRecord, readPod } from './pods/pod-record.ts'
import { REPLICA_STATUS, replicaFailure, whyPodsAreRefused } from './replica-failure.ts'
import { NO_TEST_PODS } from './test-pod/manifest.ts'

const TEXT = z.string().nullish()
const COUNT = z.number().nullish()
const WORKLOAD = z.object({
  metadata: METADATA.extend({
    creationTimestamp: TEXT,
    deletionTimestamp: TEXT,
    ownerReferences: z.array(z.unknown()).nullish(),
  }),
  spec: z.object({
    replicas: COUNT,
    minReadySeconds: COUNT,
    podManagementPolicy: TEXT,
    strategy: z.object({ type: TEXT }).nullish(),
    updateStrategy: z.object({ rollingUpdate: z.object({ partition: COUNT }).nullish() }).nullish(),
    ordinals: z.object({ start: COUNT }).nullish(),
    selector: SELECTOR,
    template: z.unknown(),
  }),
  status: REPLICA_STATUS.extend({
    readyReplicas: COUNT,
    updateRevision: TEXT,
    numberReady: COUNT,
    desiredNumberScheduled: COUNT,
    currentNumberScheduled: COUNT,
    updatedNumberScheduled: COUNT,
  }).nullish(),
})
const TEMPLATE = z.object({ spec: NEEDS })
const BINDING = z.object({ spec: z.object({ nodeName: TEXT }) })

const LISTED_KINDS = ['Deployment', 'StatefulSet', 'DaemonSet']

export function kubernetesWorkloads(api: KubernetesApi, pods: PodCache): Workloads {
  return {
    workload: async (id, signal) => {
      const { kind, namespace, name } = partsOf(id)
      const call = { doing: `read ${id}`, path: objectPath('/apis/apps/v1', `${kind.toLowerCase()}s`, namespace, name) }
      const answer = await api.call(call, signal)
      if (isForbiddenByRules(answer)) return 'forbidden'
      if (answer.code === 404 && answer.status !== null) return 'gone'
      const { metadata, spec, status } = objectIn(answer, WORKLOAD, call.doing)
      // A pod that loses its hash, as with `drain.startFirst`, names its ReplicaSet for a moment. The Deployment counts.
      const isOfDeployment =
        kind === 'ReplicaSet' && name.endsWith(`-${spec.selector.matchLabels?.['pod-template-hash']}`)
      if (metadata.deletionTimestamp || isOfDeployment) return 'gone'
      const template = TEMPLATE.safeParse(spec.template).data
      const ageMs = (answer.dateMs ?? Date.now()) - Date.parse(metadata.creationTimestamp ?? '')
      return {
        ...replicasOf({ metadata, spec, status }),
        // Both times have whole seconds. In doubt, the workload is the older one.
        createdAtMs: Date.now() - ageMs - 1000 || 0,
        minReadySeconds: spec.minReadySeconds ?? 0,
        // `metadata.generation` would also change each time that an autoscaler sets the replicas.
        revision: createHash('sha256')
          .update(JSON.stringify([metadata.uid, spec.template]))
          .digest('hex')
          .slice(0, 8),
        selector: labelSelector(spec.selector),
        whyNoPods: replicaFailure(status)?.why ?? null,
        ...refusalOf({ status }),
        ...(template && { placement: podNeeds(template.spec) }),
        ...((status?.updatedNumberScheduled ?? 0) < (status?.currentNumberScheduled ?? 0) && { isUpdating: true }),
        ...(kind === 'StatefulSet' && spec.podManagementPolicy !== 'Parallel' && { isOrdered: true }),
        ...nextVersionOf({ spec, status }),
        ...(metadata.ownerReferences?.length ? { hasOwner: true } : {}),
      }
    },
    allPods: (freshness, signal) => pods.read(freshness, signal),
    podTemplates: (signal) => podTemplates(api, signal),
    watchAllPods: (onChange) => pods.onChange(onChange),
    allWorkloads: async (signal) => {
      try {
        return (await Promise.all(LISTED_KINDS.map((kind) => listKind(api, kind, signal)))).flat()
      } catch (error) {
        if (isForbidden(error)) return 'forbidden'
        throw error
      }
    },
    searchPods: async ({ namespace, selector, mostPods }, see, signal) => {
      const doing = `list the pods of ${namespace === null ? 'the cluster' : `namespace ${namespace}`}`
      const path = `/api/v1${namespace === null ? '' : `/namespaces/${encodeURIComponent(namespace)}`}/pods`
      const query = { labelSelector: selector ? selectorText(selector) : NO_TEST_PODS }
      // A list that has expired begins again.
      const seen = new Set<string>()
      for await (const { items, dateMs, isLast } of pagesOf(api, { doing, path, query }, signal)) {
        for (const item of items) {
          const pod = podRecord(readPod(item), dateMs ?? Date.now())
          const name = podName(pod)
          if (!seen.has(name)) see(pod)
          seen.add(name)
        }
        if (!isLast && seen.size >= mostPods) return false
      }
      return true
    },
  }
}

function nextVersionOf({ spec, status }: Omit<z.infer<typeof WORKLOAD>, 'metadata'>): Pick<Workload, 'nextVersion'> {
  if (!status?.updateRevision) return {}
  const fromNumber = (spec.ordinals?.start ?? 0) + (spec.updateStrategy?.rollingUpdate?.partition ?? 0)
  return { nextVersion: { template: keyOf(status.updateRevision), fromNumber } }
}

function refusalOf({ status }: Pick<z.infer<typeof WORKLOAD>, 'status'>): Pick<Workload, 'getsNoSuccessors'> {
  return whyPodsAreRefused(status) === null ? {} : { getsNoSuccessors: true }
}

function replicasOf({
  metadata,
  spec,
  status,
}: z.infer<typeof WORKLOAD>): Replicas & Pick<Workload, 'runsAlone' | 'scratch'> {
  const scratch = metadata.annotations?.[SCRATCH_MARK]
  return {
    ...(scratch && { scratch }),
    ...(spec.strategy?.type === 'Recreate' && spec.replicas === 1 && { runsAlone: true }),
    ready: status?.readyReplicas ?? status?.numberReady ?? 0,
    wanted: spec.replicas ?? status?.desiredNumberScheduled ?? 0,
  }
}

async function listKind(api: KubernetesApi, kind: string, signal: AbortSignal): Promise<ListedWorkload[]> {
  const call = { doing: `list the ${kind}s`, path: `/apis/apps/v1/${kind.toLowerCase()}s` }
  const read = (item: unknown): ListedWorkload => {
    const { metadata, ...counts } = understood(item, WORKLOAD, call.doing)
    const { template } = counts.spec
    const nodeName = kind !== 'DaemonSet' && BINDING.safeParse(template).data?.spec.nodeName
    return {
      id: `${kind} ${metadata.namespace}/${metadata.name}`,
      ...replicasOf({ metadata, ...counts }),
      ...refusalOf(counts),
      ...(nodeName ? { nodeName } : {}),
      ...(metadata.ownerReferences?.length ? { hasOwner: true } : {}),
    }
  }
  return (await withSlowReads(signal, (patient) => list(api, call, read, patient))).items
}
