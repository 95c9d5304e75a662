// What the end of a pod can destroy, from the world alone.

import { PODS } from '../../../simulation/kubernetes/kinds/pod.ts'
import type { Folder } from '../story.ts'
import { seconds } from '../virtual/clock.ts'
import type { RunningApp } from '../world/app.ts'
import type { RunningPod } from '../world/kubelets.ts'
import type { Machine } from '../world/machine.ts'
import { START_SECONDS, type World } from '../world/world.ts'

/** Watches the apps with `folders` or `isRecreated` for a whole story. */
export class Belongings {
  /** By app, the most pods that have run at the same time. */
  readonly mostAtOnce: Record<string, number> = {}
  /** By app, when the first of its pods began to end. */
  readonly firstEnds: Record<string, number> = {}
  /** By app, each pod that has run, in their order. */
  readonly #ran = new Map<RunningApp, Set<RunningPod>>()
  readonly #world: World

  constructor(world: World) {
    this.#world = world
    world.store.subscribe(({ resource, object }) => {
      const app = resource === PODS && world.apps.get(object.metadata.labels?.app ?? '')
      if (app && (app.given.folders || app.given.isRecreated)) this.#look(app)
    })
  }

  /** Each folder whose first files an app no longer has, as `app:/folder`. It does not know which files matter. */
  get erased(): string[] {
    return [...this.#ran].flatMap(([app, ran]) => {
      const lost = (app.given.folders ?? []).filter((folder) => this.#isErased(folder, app, [...ran]))
      return lost.map(({ at, onNode = at }) => `${app.name}:${onNode}`)
    })
  }

  #look(app: RunningApp): void {
    const running = this.#world.kubelets.pods.filter((pod) => pod.app === app && pod.isRunning)
    this.mostAtOnce[app.name] = Math.max(this.mostAtOnce[app.name] ?? 0, running.length)
    this.#ran.set(app, new Set([...(this.#ran.get(app) ?? []), ...running]))
    const hasEnded = [...(this.#ran.get(app) ?? [])].some((pod) => pod.isTerminating)
    if (hasEnded) this.firstEnds[app.name] ??= seconds() - START_SECONDS
  }

  /** An emptyDir ends with its pod. A folder of a node is lost with that node, or if the next pod starts elsewhere. */
  #isErased({ onNode }: Folder, app: RunningApp, ran: readonly RunningPod[]): boolean {
    const isDeleted = ({ machine }: RunningPod): boolean => this.#world.deleted.has(machine.name)
    if (app.kind === 'DaemonSet') return ran.some((pod) => isDeleted(pod) || (!onNode && pod.isTerminating))
    const first = ran.slice(0, app.replicas)
    const isElsewhere = ({ machine }: RunningPod): boolean => first.every((pod) => pod.machine !== machine)
    return first.some(isDeleted) || (onNode ? ran.some(isElsewhere) : first.some((pod) => pod.isTerminating))
  }
}

/** True if an app that cannot leave this node has files on its disk. */
export function holdsFiles({ story }: World, { name }: Machine): boolean {
  return story.apps.some(
    ({ kind, pinnedTo, folders }) => (kind === 'DaemonSet' || pinnedTo === name) && folders?.some((one) => one.onNode),
  )
}
