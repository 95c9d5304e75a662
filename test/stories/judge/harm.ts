// What a bad change costs the apps. A stop can be right, and still come too late.

import type { Harm } from '../story.ts'
import type { RunningApp } from '../world/app.ts'
import type { RunningPod } from '../world/kubelets.ts'
import type { World } from '../world/world.ts'

/** A twentieth of the default `workloads.timeout`. */
const PROOF_SECONDS = 30

/** An eviction has left an app with fewer working pods than `least`. That is harm if the change shows before they are back. */
interface Risk {
  readonly app: RunningApp
  readonly kind: Harm['kind']
  readonly least: number
  readonly how?: string | undefined
}

export class Harms {
  readonly found: Harm[] = []
  readonly #world: World
  readonly #isUndo: boolean
  #risks: Risk[] = []

  constructor(world: World, isUndo: boolean) {
    this.#world = world
    this.#isUndo = isUndo
  }

  /** `hadOne`: the app had at most one Ready pod when the rollout began. */
  noteEviction(pod: RunningPod, app: RunningApp, least: number, hadOne: boolean): void {
    const apart = whyNoDrainHelps(pod, app, hadOne)
    const how = this.#isUndo ? 'in an undo' : undefined
    if (apart) this.#risks.push({ app, kind: 'apps_down_in_any_drain', least: 1, how: apart })
    else this.#risks.push({ app, kind: 'apps_down', least: 1, how }, { app, kind: 'apps_past_limit', least, how })
    this.look(app)
  }

  look(app: RunningApp): void {
    const { faults } = this.#world
    if (!app.given.needs && !app.given.uses && !this.#risks.some((risk) => risk.app === app)) return
    const working = app.pods.filter((pod) => pod.isServing && faults.lastingOf(pod) === null).length
    const hurt = app.pods.find((pod) => pod.failedAt.change !== undefined && faults.lastingOf(pod)?.by === 'change')
    this.#risks = this.#risks.filter((risk) => risk.app !== app || working < risk.least)
    if (hurt === undefined) return
    if (faults.isCutOff(hurt)) {
      if (working === 0) this.#note({ kind: 'apps_down_in_any_drain', app: app.name, how: 'client of a moved pod' })
      return
    }
    for (const { kind, how = this.#symptomOf(hurt, app) } of this.#risks.filter((risk) => risk.app === app))
      this.#note({ kind, app: app.name, how })
  }

  #symptomOf(pod: RunningPod, { replicas }: RunningApp): string {
    const symptom = this.#world.faults.lastingOf(pod)?.symptom
    if (typeof symptom === 'number' && symptom > PROOF_SECONDS) return 'late crash'
    const fault = symptom === 'unready' || symptom === 'stuck' ? 'never Ready' : 'quick crash'
    return `${fault}, ${replicas > 1 ? 'several replicas' : 'one replica'}`
  }

  #note(harm: Harm): void {
    if (this.found.some(({ kind, app }) => kind === harm.kind && app === harm.app)) return
    this.#world.trace(`! ${harm.kind}: ${harm.app}`)
    this.found.push(harm)
  }
}

/** The same eviction would take the app down in a good change. */
function whyNoDrainHelps({ object }: RunningPod, app: RunningApp, hadOne: boolean): string | undefined {
  if (app.pods.length === 0 && app.pending.length > 0) return 'no room'
  if (object.metadata.labels?.['noderoll.io/detached']) return undefined
  if (app.replicas === 1) return 'one replica that does not start first'
  return hadOne && app.hasShownOwnFault && app.ready === 0 ? 'one working pod before the change' : undefined
}
