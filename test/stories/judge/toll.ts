// What a whole story costs the apps, also between and after its rollouts.

import { PODS } from '../../../simulation/kubernetes/kinds/pod.ts'
import type { Harm, Toll } from '../story.ts'
import { seconds } from '../virtual/clock.ts'
import type { RunningApp } from '../world/app.ts'
import type { RunningPod } from '../world/kubelets.ts'
import type { World } from '../world/world.ts'

/** Another order of the same steps causes smaller differences. */
const NOISE_SECONDS = 120

export class TollKeeper {
  readonly #world: World
  readonly #down: Record<string, number> = {}
  readonly #downSince = new Map<RunningApp, number>()
  /** The pods that have a copy of their app's data. */
  readonly #holders: Set<RunningPod>

  constructor(world: World) {
    this.#world = world
    this.#holders = new Set(world.kubelets.pods)
    for (const app of world.apps.values()) this.#look(app)
    world.store.subscribe(({ resource, object }) => {
      const app = resource === PODS && world.apps.get(object.metadata.labels?.app ?? '')
      if (app) this.#look(app)
    })
  }

  get toll(): Toll {
    const apps = [...this.#world.apps.values()]
    for (const app of apps) this.#look(app)
    const isErased = ({ given, pods }: RunningApp) => given.copies && !pods.some((pod) => this.#holders.has(pod))
    return {
      seconds: seconds(),
      down: { ...this.#down },
      working: Object.fromEntries(apps.map((app) => [app.name, this.#working(app).length])),
      erased: apps.filter(isErased).map(({ name }) => name),
    }
  }

  #look(app: RunningApp): void {
    const working = this.#working(app)
    this.#down[app.name] = (this.#down[app.name] ?? 0) + seconds() - (this.#downSince.get(app) ?? seconds())
    if (working.length === 0 && app.replicas > 0) this.#downSince.set(app, seconds())
    else this.#downSince.delete(app)
    const serving = app.given.copies ? app.pods.filter(({ isServing }) => isServing) : []
    if (serving.some((pod) => this.#holders.has(pod))) for (const pod of serving) this.#holders.add(pod)
  }

  /** A pod in a crash loop is Ready now and then. */
  #working({ pods }: RunningApp): RunningPod[] {
    return pods.filter((pod) => pod.isServing && this.#world.faults.lastingOf(pod) === null)
  }
}

/** An app that is down at the end of the shorter story stays down until the end of the longer one. */
export function worseThanWaiting(acted: Toll, waited: Toll): Harm[] {
  const end = Math.max(acted.seconds, waited.seconds)
  return Object.keys(acted.down).flatMap((app): Harm[] => {
    const downIn = (toll: Toll): number => (toll.down[app] ?? 0) + (toll.working[app] === 0 ? end - toll.seconds : 0)
    const harm = (how: string): Harm[] => [{ kind: 'worse_than_waiting', app, how }]
    if (acted.erased.includes(app) && !waited.erased.includes(app)) return harm('data lost')
    if (downIn(acted) <= downIn(waited) + NOISE_SECONDS) return []
    return harm(acted.working[app] === 0 && waited.working[app] !== 0 ? 'stays down' : 'down for longer')
  })
}
