import type { PodFailure } from '../core/model/applications.ts'
import type { KubernetesAccess } from '../core/model/spec.ts'

/** Must not throw, and must end within seconds: the move of these pods waits for it. */
type CrashListener = (pods: readonly PodFailure[], access: KubernetesAccess) => Promise<void>

let listener: CrashListener | undefined

/** A command that has its worker in its own process can read a log before the pod goes, outside the history. */
export function listenForCrashes(wanted: CrashListener): () => void {
  listener = wanted
  return () => {
    listener = undefined
  }
}

export async function tellCrashes(pods: readonly PodFailure[], access: KubernetesAccess): Promise<void> {
  const crashed = pods.filter(({ container }) => container !== undefined)
  if (crashed.length > 0) await listener?.(crashed, access)
}
