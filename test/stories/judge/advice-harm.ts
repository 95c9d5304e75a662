// What it costs the apps if a user follows the first advice of a stop. A pod that only moves is no harm.

import { PODS } from '../../../simulation/kubernetes/kinds/pod.ts'
import type { Harm } from '../story.ts'
import type { RunningApp } from '../world/app.ts'
import type { World } from '../world/world.ts'
import { type Count, censusOf } from './census.ts'
import type { TollKeeper } from './toll.ts'

export class AdviceHarms {
  readonly #world: World
  readonly #keeper: TollKeeper
  readonly #atStop: readonly Count[]
  readonly #hadPending: boolean
  readonly #erased: readonly string[]
  readonly #found = new Map<RunningApp, 'new crash' | 'goes down'>()

  constructor(world: World, keeper: TollKeeper) {
    this.#world = world
    this.#keeper = keeper
    this.#atStop = censusOf(world)
    this.#hadPending = this.#atStop.some(({ app }) => app.pending.length > 0)
    this.#erased = keeper.toll.erased
    for (const { app, hurt, sound } of this.#atStop) {
      // A pod that lacked a node has not worked either.
      const mayFail = hurt.length + app.pending.length
      world.store.subscribe(({ resource, object }) => {
        if (resource === PODS && object.metadata.labels?.app === app.name) this.#look(app, mayFail, sound)
      })
    }
  }

  /** Call it when the world has settled. */
  close(): Harm[] {
    const { erased } = this.#keeper.toll
    return censusOf(this.#world, this.#atStop).flatMap((count): Harm[] => {
      const { app } = count
      const isErased = erased.includes(app.name) && !this.#erased.includes(app.name)
      const how = isErased ? 'data lost' : (this.#lossOf(count) ?? this.#found.get(app))
      return how === undefined ? [] : [{ kind: 'advice_harms', app: app.name, how }]
    })
  }

  #look(app: RunningApp, mayFail: number, soundAtStop: number): void {
    const { faults } = this.#world
    const hurt = app.pods.filter((pod) => pod.failedAt.change !== undefined && faults.lastingOf(pod)?.by === 'change')
    if (hurt.length <= mayFail || this.#found.get(app) === 'goes down') return
    this.#found.set(app, soundAtStop > 0 && app.ready === 0 ? 'goes down' : 'new crash')
  }

  #lossOf({ app, lost, broken }: Count): string | undefined {
    const brokenAtStop = this.#atStop.find((one) => one.app === app)?.broken.length ?? 0
    if (lost <= 0) return undefined
    const hasBadDeploy = app.versions.at(-1) !== undefined
    if (hasBadDeploy || lost <= broken.length - brokenAtStop) return 'meets an outside fault'
    return this.#hadPending && lost <= app.pending.length ? 'another pod lacks room' : 'lasting loss'
  }
}
