import { isTestPod } from '../../simulation/kubelets/test-pod.ts'
import { PODS, type Pod } from '../../simulation/kubernetes/kinds/pod.ts'
import { isTerminating, isTrue } from '../../simulation/kubernetes/objects/api-object.ts'
import { seconds } from '../../test/stories/virtual/clock.ts'
import type { World } from '../../test/stories/world/world.ts'
import { type App, leastReadyOf } from '../workload-mix.ts'

/** A workload counts once, however often and however briefly it has lacked pods. */
export interface Harm {
  readonly singlesDown: number
  readonly replicatedDown: number
  /** Includes those that were down. */
  readonly replicatedBelowLimit: number
  /** The sum of a workload's finished outages, as a mean over the workloads that were down. */
  readonly meanOutageSeconds: number
}

interface Watched {
  readonly app: App
  readonly readyPods: Set<string>
  fewestReady: number
  downSince: number | null
}

/** Sees each change of a pod, and knows nothing of the tool. */
export class HarmWatch {
  readonly #apps = new Map<string, Watched>()
  #outageSeconds = 0

  constructor({ store, takenDown }: World, apps: readonly App[]) {
    for (const app of apps)
      this.#apps.set(app.name, { app, readyPods: new Set(), fewestReady: app.replicas, downSince: null })
    for (const pod of store.list(PODS)) this.#see(pod, isReady(pod))
    store.subscribe(({ resource, object, deleted }) => {
      if (resource === PODS && !isTestPod(object)) this.#see(object as Pod, !deleted && isReady(object as Pod))
    })
    // A pod that stops with its machine still looks Ready.
    takenDown.subscribe(({ object }) => this.#see(object, false))
  }

  get harm(): Harm {
    const below = [...this.#apps.values()].filter(({ app, fewestReady }) => fewestReady < leastReadyOf(app))
    const down = below.filter(({ fewestReady }) => fewestReady === 0)
    const singlesDown = down.filter(({ app }) => app.replicas === 1).length
    return {
      singlesDown,
      replicatedDown: down.length - singlesDown,
      replicatedBelowLimit: below.length - singlesDown,
      meanOutageSeconds: this.#outageSeconds / Math.max(1, down.length),
    }
  }

  #see({ metadata: { uid, name, labels } }: Pod, isServing: boolean): void {
    const watched = this.#apps.get(labels?.app ?? '')
    if (watched === undefined) throw new Error(`the pod ${name} belongs to no workload`)
    if (isServing) {
      watched.readyPods.add(uid)
      if (watched.downSince !== null) this.#outageSeconds += seconds() - watched.downSince
      watched.downSince = null
    } else if (watched.readyPods.delete(uid)) {
      watched.fewestReady = Math.min(watched.fewestReady, watched.readyPods.size)
      if (watched.readyPods.size === 0) watched.downSince = seconds()
    }
  }
}

function isReady(pod: Pod): boolean {
  return isTrue(pod.status.conditions, 'Ready') && !isTerminating(pod)
}
