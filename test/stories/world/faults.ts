import type { BadChange, Symptom } from '../story.js'
import { seconds } from '../virtual/clock.js'
import type { RunningPod } from './kubelets.js'
import type { Machine } from './machine.js'
import type { World } from './world.js'

export interface Fault {
  readonly by: 'change' | 'life'
  readonly symptom: Symptom
}

const BOOT_SECONDS = 10

/** The truth about each pod. noderoll sees only the symptoms. */
export class Faults {
  /** True once the status of a pod has shown the fault of the change. */
  hasChangeShown = false
  #bad: BadChange | undefined
  readonly #world: World

  constructor(world: World, bad: BadChange | undefined) {
    this.#world = world
    this.#bad = bad
  }

  turnBad(): void {
    this.#bad = this.#world.story.bad
  }

  repair(): void {
    this.#bad = undefined
    this.hasChangeShown = false
  }

  of(pod: RunningPod): Fault | null {
    const isInBoot = pod.app?.given.crashesInBoot && seconds() < pod.machine.bootedAt + BOOT_SECONDS
    return this.lastingOf(pod) ?? faultBy('life', isInBoot ? 'crash' : pod.own?.symptom)
  }

  lastingOf(pod: RunningPod): Fault | null {
    return faultBy('life', this.#ofLife(pod)) ?? faultBy('change', this.#ofChange(pod))
  }

  /** True if the change breaks this pod only through the node of its server. */
  isCutOff(pod: RunningPod): boolean {
    return this.#bad?.symptom === 'cut off' && this.#ofChange(pod) !== undefined
  }

  #ofLife(pod: RunningPod): Symptom | undefined {
    const { app, own, machine, name } = pod
    if (app === undefined) return undefined
    const isInPlace =
      app.kind === 'StatefulSet' ? name.endsWith(`-${app.replicas - 1}`) : machine.name === app.place?.on
    const ownSymptom = own?.isPassing ? undefined : own?.symptom
    return app.faultOfVersion(pod) ?? app.outage ?? ownSymptom ?? (isInPlace ? app.place?.symptom : undefined)
  }

  #ofChange({ app, machine }: RunningPod): Symptom | undefined {
    const bad = this.#bad
    if (bad === undefined || app === undefined) return undefined
    const isBad = ({ isChanged, bootedAt, name }: Machine): boolean =>
      (bad.ofUndo ? !isChanged && bootedAt > 0 : isChanged) && (bad.on ?? name) === name
    if (bad.symptom !== 'cut off') {
      const isHit = bad.app === undefined ? app.kind !== 'DaemonSet' : bad.app === app.name
      return isHit && isBad(machine) ? bad.symptom : undefined
    }
    const servers = this.#world.apps.get(app.given.needs ?? '')?.pods ?? []
    return servers.some((one) => one.isServing && isBad(one.machine) && one.machine !== machine) ? 'unready' : undefined
  }
}

function faultBy(by: Fault['by'], symptom: Symptom | undefined): Fault | null {
  return symptom === undefined ? null : { by, symptom }
}
