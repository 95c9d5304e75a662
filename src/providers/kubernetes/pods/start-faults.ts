import { z } from 'zod'
import { type PodRecord, podName } from '../../../core/model/pods.js'
import type { Deadline } from '../../../ports/deadline.js'
import type { KubernetesApi } from '../client/api.js'
import { list } from '../client/objects.js'

const TEXT = z.string().nullish()
const EVENT = z.object({ reason: TEXT, message: TEXT, lastTimestamp: TEXT })

/** From pkg/kubelet/events/event.go of Kubernetes. */
const OF_VOLUMES: readonly unknown[] = ['FailedMount', 'FailedMapVolume', 'FailedAttachVolume']
const OF_SANDBOX = 'FailedCreatePodSandBox'
/** These also appear while a volume is busy, as with `fsGroup` (longhorn/longhorn#1221), or still leaves its old node. */
const ONLY_LATE = /timed out|timeout|deadline ?exceeded|code = Aborted|Multi-Attach/i

export async function startFaultOf(api: KubernetesApi, pod: PodRecord, signal: Deadline): Promise<string | null> {
  const path = `/api/v1/namespaces/${encodeURIComponent(pod.namespace)}/events`
  const query = { fieldSelector: `involvedObject.uid=${pod.uid},type=Warning` }
  const call = { doing: `list the events of pod ${podName(pod)}`, path, query }
  const { items, dateMs } = await list(api, call, (item) => EVENT.parse(item), signal)
  // The first attempts often fail, for example until a CSI driver has registered after the boot.
  const halfLifeMs = (dateMs ?? Date.now()) - ((pod.ageSeconds ?? 0) * 1000) / 2
  const fault = items
    .filter(({ lastTimestamp }) => Date.parse(lastTimestamp ?? '') >= halfLifeMs)
    .find(
      ({ reason, message }) => reason === OF_SANDBOX || (OF_VOLUMES.includes(reason) && !ONLY_LATE.test(message ?? '')),
    )
  return fault?.reason ?? null
}
