// Compares what the account of a stop calls down with the apps, whichever rollout has taken them down.

import { PODS } from '../../../simulation/kubernetes/kinds/pod.ts'
import type { Account, Wrong } from '../story.ts'
import { seconds } from '../virtual/clock.ts'
import type { RunningApp } from '../world/app.ts'
import type { RunningPod } from '../world/kubelets.ts'
import type { World } from '../world/world.ts'

/** The final cleanup reads the pods a moment before the rollout ends. */
const SLACK_SECONDS = 3

/** Watches all rollouts of a story. */
export class DownApps {
  readonly #world: World
  readonly #states = new Map<RunningApp, { readonly isDown: boolean; readonly since: number }>()
  readonly #everUp = new Set<RunningApp>()
  /** noderoll has taken their last Ready pod, and they have had none since. */
  readonly #taken = new Set<RunningApp>()

  constructor(world: World) {
    this.#world = world
    for (const app of world.apps.values()) this.#look(app)
    world.store.subscribe(({ resource, object }) => {
      const app = resource === PODS && world.apps.get(object.metadata.labels?.app ?? '')
      if (app) this.#look(app)
    })
    world.takenDown.subscribe(({ app }) => {
      if (app === undefined) return
      this.#taken.add(app)
      this.#look(app)
    })
  }

  misreportedIn(account: Account | undefined): Wrong[] {
    if (account === undefined) return []
    const { apps, faults } = this.#world
    const works = (pod: RunningPod): boolean => pod.isServing && faults.of(pod) === null
    return [...apps.values()].flatMap((app): Wrong[] => {
      this.#look(app)
      const { isDown = false, since = 0 } = this.#states.get(app) ?? {}
      if (seconds() - since < SLACK_SECONDS) return []
      if (account.down?.includes(app.name))
        return app.pods.some(works) ? [{ kind: 'down_misreported', what: `${app.name} works, but counts as down` }] : []
      // Nothing in the cluster shows a silent node for its first seconds.
      const looksUp = app.pods.some(({ looksReady, isSealed }) => looksReady && !isSealed)
      const isCalledOld = account.downBefore === 'unnamed' || account.downBefore.includes(app.name)
      if (!isDown || looksUp || account.isUnchecked || (isCalledOld && !this.#isDownByChange(app))) return []
      const told = account.down === null ? 'is silent on outages' : `names ${account.down.join(', ') || 'no outage'}`
      return [{ kind: 'down_misreported', what: `${app.name} is down, but the stop ${told}` }]
    })
  }

  #look(app: RunningApp): void {
    const isUp = app.ready > 0
    const isDown = !isUp && app.replicas > 0
    if (this.#states.get(app)?.isDown !== isDown) this.#states.set(app, { isDown, since: seconds() })
    if (!isUp) return
    this.#everUp.add(app)
    this.#taken.delete(app)
  }

  /** False for an outage from before the change, and for one that an outside fault explains. */
  #isDownByChange(app: RunningApp): boolean {
    const { faults, apps } = this.#world
    if (app.ready > 0 || !this.#everUp.has(app) || app.outage !== undefined) return false
    if (app.pods.some((pod) => faults.lastingOf(pod)?.by === 'change')) return true
    const failsAnyway = (pod: RunningPod): boolean =>
      pod.machine.hasDied ||
      pod.own !== undefined ||
      (faults.lastingOf(pod)?.by === 'life' && !pod.awaitsPerson && !pod.lacksImage)
    if (app.pods.length > 0 ? app.pods.every(failsAnyway) : app.versions.at(-1) !== undefined) return false
    const server = apps.get(app.given.uses?.app ?? '')
    return server?.ready === 0 ? this.#isDownByChange(server) : this.#taken.has(app)
  }
}
