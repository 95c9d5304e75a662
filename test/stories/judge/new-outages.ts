// No job may end well beside an app that worked at its start, and is down.

import { PODS } from '../../../simulation/kubernetes/kinds/pod.ts'
import type { End, Wrong } from '../story.ts'
import { seconds } from '../virtual/clock.ts'
import type { RunningApp } from '../world/app.ts'
import type { World } from '../world/world.ts'

/** The last requests of a job take this long. */
const UNSEEN_SECONDS = 3

/** Notes when each app that works at the start of a job loses its last Ready pod. */
export class NewOutages {
  /** The outages that have begun while all other apps were up. */
  readonly alone: { readonly app: string; readonly at: number }[] = []
  readonly close: () => void
  readonly #since = new Map<RunningApp, number>()

  constructor(world: World) {
    const works = ({ pods }: RunningApp): boolean => pods.some((pod) => pod.isServing && world.faults.of(pod) === null)
    const working = [...world.apps.values()].filter(works)
    this.close = world.store.subscribe(({ resource }) => {
      if (resource !== PODS) return
      for (const app of working) {
        // A pod on a silent node looks Ready.
        if (app.replicas === 0 || app.pods.some(({ looksReady }) => looksReady)) this.#since.delete(app)
        else if (!this.#since.has(app)) {
          if (this.#since.size === 0) this.alone.push({ app: app.name, at: seconds() })
          this.#since.set(app, seconds())
        }
      }
    })
  }

  /** For a success. `mayBeDown`: the user has accepted that outage, or the plan has named it as waiting for a node. */
  falseDone({ result }: Partial<Pick<End, 'result'>>, mayBeDown: (app: RunningApp) => boolean): Wrong[] {
    const isSaid = ({ name }: RunningApp): boolean =>
      result?.applications?.down?.some((id) => id.endsWith(`/${name}`)) === true
    return [...this.#since].flatMap(([app, since]) =>
      (seconds() - since > UNSEEN_SECONDS || isSaid(app)) && !mayBeDown(app)
        ? { kind: 'false_done', what: `${app.name} is down beside a success` }
        : [],
    )
  }
}

/** True if the spec has exempted this app from all checks. */
export function isSkippedIn(spec: object | undefined, { name }: RunningApp): boolean {
  const { skip = [], recovery } =
    (spec as { workloads?: { skip?: { matchLabels?: { app?: string } }[]; recovery?: string } })?.workloads ?? {}
  return recovery === 'ignore' || skip.some(({ matchLabels }) => (matchLabels?.app ?? name) === name)
}
