import { z } from 'zod'
import { type PodRecord, podName } from '../../../core/model/pods.ts'
import type { Deadline } from '../../../ports/deadline.ts'
import type { KubernetesApi } from '../client/api.ts'
import { oneLine } from '../client/errors.ts'
import { list } from '../client/objects.ts'

const TEXT = z.string().nullish()
const EVENT = z.object({ reason: TEXT, message: TEXT, lastTimestamp: TEXT })

/** A mount also times out while the kubelet applies `fsGroup` to a large volume (longhorn/longhorn#1221). */
const BUSY = /timed out|timeout|deadline ?exceeded|code = Aborted/i

/** Another node holds the volume. The attach-detach controller has two wordings (kubernetes/kubernetes#138836). */
const HELD = /^(?:Multi-Attach error|Waiting for detach) for volume "([^"]+)"/

/**
 * A caller of the driver has stopped waiting (pkg/volume/csi/csi_attacher.go).
 * A time-out in the driver's own words is a failure, as with Longhorn (longhorn/longhorn#5990).
 */
const STILL_ATTACHING = /waiting for external-attacher|timeout for volume|desc = context deadline exceeded/

/** Cluster Autoscaler and Karpenter tell a pod that they are adding its node. */
const NODE_IS_COMING: readonly unknown[] = ['TriggeredScaleUp', 'Nominated']

/** The reasons are from pkg/kubelet/events/event.go of Kubernetes. */
function isFault({ reason, message }: z.infer<typeof EVENT>): boolean {
  if (reason === 'FailedMount' || reason === 'FailedMapVolume') return !BUSY.test(message ?? '')
  if (reason === 'FailedAttachVolume') return !HELD.test(message ?? '') && !STILL_ATTACHING.test(message ?? '')
  return reason === 'FailedCreatePodSandBox'
}

export async function startFaultOf(api: KubernetesApi, pod: PodRecord, signal: Deadline): Promise<string | null> {
  const path = `/api/v1/namespaces/${encodeURIComponent(pod.namespace)}/events`
  const query = { fieldSelector: `involvedObject.uid=${pod.uid},type=${pod.nodeName ? 'Warning' : 'Normal'}` }
  const call = { doing: `list the events of pod ${podName(pod)}`, path, query }
  const { items, dateMs } = await list(api, call, (item) => EVENT.parse(item), signal)
  if (pod.nodeName === null)
    return items.some(({ reason }) => NODE_IS_COMING.includes(reason)) ? null : 'FailedScheduling'
  // The first attempts often fail, for example until a CSI driver has registered after the boot.
  const halfLifeMs = (dateMs ?? Date.now()) - ((pod.ageSeconds ?? 0) * 1000) / 2
  const fault = items.find((event) => Date.parse(event.lastTimestamp ?? '') >= halfLifeMs && isFault(event))
  return fault ? [fault.reason, fault.message].flatMap((one) => (one ? oneLine(one) : [])).join(': ') : null
}

export async function exclusiveVolumesIn(api: KubernetesApi, namespace: string, signal: Deadline): Promise<string[]> {
  const path = `/api/v1/namespaces/${encodeURIComponent(namespace)}/events`
  const call = { doing: `list the events of ${namespace}`, path, query: { fieldSelector: 'reason=FailedAttachVolume' } }
  const { items } = await list(api, call, (item) => EVENT.parse(item), signal)
  return items.flatMap(({ message }) => HELD.exec(message ?? '')?.[1] ?? [])
}
