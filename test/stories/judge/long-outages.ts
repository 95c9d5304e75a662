// An outage can be unavoidable, and still take too long.

import type { Wrong } from '../story.ts'
import { seconds } from '../virtual/clock.ts'
import type { RunningApp } from '../world/app.ts'
import { CREATING_SECONDS } from '../world/kubelets.ts'
import { MACHINE_SECONDS } from '../world/machine.ts'
import type { World } from '../world/world.ts'
import { causeOfLongOutage } from './limits.ts'

const SLACK_SECONDS = 120

interface Outage {
  readonly since: number
  /** True once its new pod has found no node. */
  needsNode: boolean
}

/** Times each outage that noderoll begins, until the app serves again or a pod shows a fault of its own. */
export class LongOutages {
  readonly #open = new Map<RunningApp, Outage>()
  readonly #found: Wrong[] = []
  readonly #world: World

  constructor(world: World) {
    this.#world = world
  }

  begin(app: RunningApp): void {
    this.#open.set(app, { since: seconds(), needsNode: false })
  }

  look(app: RunningApp): void {
    const outage = this.#open.get(app)
    if (outage === undefined) return
    outage.needsNode ||= app.pending.some(({ status }) =>
      status.conditions?.some((one) => one.reason === 'Unschedulable'),
    )
    const hasFault = app.pods.some((pod) => !pod.machine.isUp || pod.isSealed || this.#world.faults.of(pod) !== null)
    if (app.ready > 0 || app.replicas === 0 || hasFault) this.#end(app, outage)
  }

  /** Returns nothing after a bad change: `Harms` counts what that costs. */
  close(): Wrong[] {
    for (const app of this.#open.keys()) this.look(app)
    for (const [app, outage] of this.#open) this.#end(app, outage)
    return this.#world.faults.hasChangeShown ? [] : this.#found
  }

  #end(app: RunningApp, { since, needsNode }: Outage): void {
    this.#open.delete(app)
    const [{ stop = 1, start = 5, mount = CREATING_SECONDS }, { machineSeconds = MACHINE_SECONDS }] = [
      app.given,
      this.#world.story,
    ]
    const { bootSeconds = 0 } = this.#world.story.network ?? {}
    const needed = stop + (needsNode ? machineSeconds + bootSeconds : 0) + mount + start
    const down = Math.round(seconds() - since)
    if (down <= needed + SLACK_SECONDS) return
    this.#found.push({
      kind: 'needless_outages',
      what: `${app.name} was down for ${down} s, and needs ${needed} s`,
      cause: causeOfLongOutage(app, this.#world, needsNode),
    })
  }
}
