import { z } from 'zod'
import type { DeploymentRecord } from '../../../core/drain/start-first.ts'
import { podName } from '../../../core/model/pods.ts'
import type { PodMoves } from '../../../ports/pod-moves.ts'
import type { KubernetesApi } from '../client/api.ts'
import { type Call, objectPath } from '../client/call.ts'
import { labelSelector, SELECTOR, selectorText } from '../client/label-selector.ts'
import { find, list, METADATA } from '../client/objects.ts'
import { REPLICA_STATUS, whyPodsAreRefused } from '../replica-failure.ts'
import type { PodIndex } from './pod-index.ts'
import { readPod } from './pod-record.ts'
import { stopPatch } from './pod-stop.ts'
import { readQuotaRoom } from './quota-room.ts'
import { exclusiveVolumesIn, startFaultOf } from './start-faults.ts'

const OBJECT = z.object({ metadata: METADATA.extend({ deletionTimestamp: z.string().nullish() }) })
const CLAIM = z.object({ spec: z.object({ accessModes: z.array(z.string()).nullish() }) })
const LIMIT = z.union([z.number(), z.string()]).nullish()
const ROLLING_UPDATE = z.object({ maxSurge: LIMIT, maxUnavailable: LIMIT })
const DEPLOYMENT = OBJECT.extend({
  spec: z.object({
    replicas: z.number().nullish(),
    selector: SELECTOR,
    template: z.object({ spec: z.object({ nodeName: z.string().nullish() }).nullish() }).nullish(),
    strategy: z.object({ type: z.string().nullish(), rollingUpdate: ROLLING_UPDATE.nullish() }).nullish(),
  }),
  status: REPLICA_STATUS.extend({ availableReplicas: z.number().nullish() }).nullish(),
})

export function podMoves(api: KubernetesApi, recordOf: PodIndex['recordOf']): PodMoves {
  return {
    selectedPods: async ({ namespace, ...selector }, signal) => {
      const within = namespace === null ? '' : `/namespaces/${encodeURIComponent(namespace)}`
      const query = { labelSelector: selectorText(selector) }
      const call: Call = {
        doing: `list the pods of ${namespace ?? 'the cluster'}`,
        path: `/api/v1${within}/pods`,
        query,
      }
      const { items, dateMs } = await list(api, call, readPod, signal)
      return items.map((pod) => recordOf(pod, dateMs ?? Date.now()))
    },
    patchPod: async (pod, change, signal) => {
      const path = objectPath('/api/v1', 'pods', pod.namespace, pod.name)
      const request =
        change === 'dryRun'
          ? { query: { dryRun: 'All' }, body: {} }
          : { body: { metadata: { uid: pod.uid, ...change } } }
      await find(api, { doing: `patch pod ${podName(pod)}`, method: 'PATCH', path, ...request }, OBJECT, signal)
    },
    stopPod: async (pod, mode, signal) => {
      const path = objectPath('/api/v1', 'pods', pod.namespace, pod.name)
      const request = { body: stopPatch(pod), ...(mode === 'dryRun' && { query: { dryRun: 'All' } }) }
      await find(api, { doing: `stop pod ${podName(pod)}`, method: 'PATCH', path, ...request }, OBJECT, signal)
    },
    startFaultOf: (pod, signal) => startFaultOf(api, pod, signal),
    exclusiveVolumesIn: (namespace, signal) => exclusiveVolumesIn(api, namespace, signal),
    replicaSetExists: async (namespace, name, signal) => {
      // The name comes from an annotation, which the owner of the pod can change.
      if (!NAME.test(name)) return false
      const path = objectPath('/apis/apps/v1', 'replicasets', namespace, name)
      const found = await find(api, { doing: `read ReplicaSet ${namespace}/${name}`, path }, OBJECT, signal)
      return found !== null && !found.metadata.deletionTimestamp
    },
    deploymentOf: async (namespace, replicaSet, signal) => {
      const name = NAME.exec(replicaSet)?.[1]
      if (name === undefined) return null
      const path = objectPath('/apis/apps/v1', 'deployments', namespace, name)
      const found = await find(api, { doing: `read Deployment ${namespace}/${name}`, path }, DEPLOYMENT, signal)
      return found === null || found.metadata.deletionTimestamp ? null : deploymentRecord(found)
    },
    accessModesOf: async (namespace, claim, signal) => {
      const path = objectPath('/api/v1', 'persistentvolumeclaims', namespace, claim)
      const found = await find(api, { doing: `read PersistentVolumeClaim ${namespace}/${claim}`, path }, CLAIM, signal)
      return found?.spec.accessModes ?? []
    },
    quotaRooms: async (namespace, signal) => {
      const path = `/api/v1/namespaces/${encodeURIComponent(namespace)}/resourcequotas`
      const { items } = await list(
        api,
        { doing: `list the resource quotas of ${namespace}`, path },
        readQuotaRoom,
        signal,
      )
      return items.filter((quota) => quota !== null)
    },
  }
}

/** Kubernetes names the ReplicaSets of a Deployment `<deployment>-<hash>`. */
const NAME = /^([a-z0-9][a-z0-9.-]*)-[a-z0-9]+$/

function deploymentRecord({ metadata, spec, status }: z.infer<typeof DEPLOYMENT>): DeploymentRecord {
  const replicas = spec.replicas ?? 1
  const { maxSurge, maxUnavailable } = spec.strategy?.rollingUpdate ?? {}
  const podsOf = (limit: number | string): number =>
    typeof limit === 'number' ? limit : (Number.parseFloat(limit) * Math.max(1, replicas)) / 100
  const refusal = whyPodsAreRefused(status)
  return {
    name: metadata.name,
    selector: labelSelector(spec.selector),
    replicas,
    availableReplicas: status?.availableReplicas ?? 0,
    maxSurge: spec.strategy?.type === 'Recreate' ? 0 : Math.ceil(podsOf(maxSurge ?? '25%')),
    ...(podsOf(maxUnavailable ?? 0) >= replicas && { mayEndFirst: true }),
    ...(spec.template?.spec?.nodeName ? { isPinned: true } : {}),
    ...(refusal !== null && { refusal }),
  }
}
