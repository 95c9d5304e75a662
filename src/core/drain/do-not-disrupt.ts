import type { PodRecord } from '../model/pods.ts'

const KARPENTER = 'karpenter.sh/do-not-disrupt'
const AUTOSCALER = 'cluster-autoscaler.kubernetes.io/safe-to-evict'
const DURATION = /^(?:([\d.]+)h)?(?:([\d.]+)m)?(?:([\d.]+)s)?$/

/** Returns the annotation that asks tools not to evict this pod, or null. */
export function doNotDisruptKey({ annotations, ageSeconds }: PodRecord): string | null {
  if (annotations[AUTOSCALER] === 'false') return AUTOSCALER
  const value = annotations[KARPENTER] ?? ''
  // Karpenter also accepts a duration, such as `1h30m`, after which the protection ends.
  const [, hours = 0, minutes = 0, seconds = 0] = DURATION.exec(value) ?? []
  const protectedSeconds = Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds)
  return value === 'true' || (ageSeconds ?? 0) < protectedSeconds ? KARPENTER : null
}
