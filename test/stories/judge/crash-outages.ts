import { seconds } from '../virtual/clock.ts'
import type { RunningApp } from '../world/app.ts'
import type { World } from '../world/world.ts'

/** Times each outage in which the change lets pods crash at their start, from the end of the last working pod. */
export class CrashOutages {
  readonly #since = new Map<RunningApp, number>()
  readonly #hasWorked = new Set<RunningApp>()
  readonly #crashing = new Set<RunningApp>()
  readonly #ended: number[] = []
  readonly #world: World

  constructor(world: World) {
    this.#world = world
  }

  /** An outage that has not ended counts as endless. */
  get lengths(): number[] {
    return [...this.#ended, ...Array<number>(this.#crashing.size).fill(Infinity)]
  }

  look(app: RunningApp): void {
    const { faults, story } = this.#world
    if (story.bad?.symptom !== 'crash' || app.kind === 'DaemonSet') return
    const since = this.#since.get(app) ?? seconds()
    if (app.pods.some((pod) => pod.isServing && faults.lastingOf(pod) === null)) {
      this.#hasWorked.add(app)
      this.#since.delete(app)
      if (this.#crashing.delete(app)) this.#ended.push(seconds() - since)
    } else if (this.#hasWorked.has(app)) {
      this.#since.set(app, since)
      if (app.pods.some((pod) => pod.failedAt.change !== undefined && !faults.isCutOff(pod))) this.#crashing.add(app)
    }
  }
}
