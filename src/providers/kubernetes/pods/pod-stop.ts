import type { PodRecord } from '../../../core/model/pods.ts'

/** The age of the pod at its stop, in seconds. A time would depend on the worker's clock. */
const STOPPED_AT_AGE = 'noderoll.io/stopped-at-age'
/** The lowest valid deadline. It counts from the start of the pod, so it has passed. */
const PASSED_DEADLINE = 1

interface Metadata {
  readonly creationTimestamp?: string | null | undefined
  readonly annotations?: Readonly<Record<string, string>> | null | undefined
}

export function stopPatch({ uid, ageSeconds }: PodRecord): object {
  return {
    metadata: { uid, annotations: { [STOPPED_AT_AGE]: String(ageSeconds ?? 0) } },
    spec: { activeDeadlineSeconds: PASSED_DEADLINE },
  }
}

/** Returns when the pod has got `stopPatch`, or null. */
export function stoppedAtMsOf(
  { creationTimestamp, annotations }: Metadata,
  deadlineSeconds?: number | null,
): number | null {
  if (deadlineSeconds !== PASSED_DEADLINE) return null
  return Date.parse(creationTimestamp ?? '') + Number(annotations?.[STOPPED_AT_AGE]) * 1000 || null
}
