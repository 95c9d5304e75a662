import type { RunningApp } from '../world/app.ts'
import type { RunningPod } from '../world/kubelets.ts'
import type { World } from '../world/world.ts'

/** The truth about one app. */
export interface Count {
  readonly app: RunningApp
  readonly wanted: number
  /** These pods run, or will when they have started. */
  readonly sound: number
  /** These pods would, without the change. */
  readonly hurt: readonly RunningPod[]
  /** These pods fail for another reason. */
  readonly broken: readonly RunningPod[]
  /** How many more pods it lacks than before. */
  readonly lost: number
}

export function censusOf({ apps, faults }: World, before: readonly Count[] = []): Count[] {
  return [...apps.values()].map((app) => {
    const pods = app.pods.filter(({ machine }) => machine.isUp)
    const failingBy = (cause?: string): RunningPod[] => pods.filter((pod) => faults.lastingOf(pod)?.by === cause)
    const [wanted, sound] = [app.kind === 'DaemonSet' ? pods.length : app.replicas, failingBy(undefined).length]
    const oldDamage = Math.max(0, before.find((one) => one.app === app)?.lost ?? 0)
    return {
      app,
      wanted,
      sound,
      hurt: failingBy('change'),
      broken: failingBy('life'),
      lost: wanted - oldDamage - sound,
    }
  })
}

/** The default of `workloads.maxUnavailable`. */
export function aQuarterOf(replicas: number): number {
  return Math.max(1, Math.floor(replicas / 4))
}
