import type { BadChange, Symptom } from '../story.ts'
import { later, seconds } from '../virtual/clock.ts'
import type { RunningPod } from './kubelets.ts'
import type { Machine } from './machine.ts'
import type { World } from './world.ts'

export interface Fault {
  readonly by: 'change' | 'life'
  readonly symptom: Symptom
}

const BOOT_SECONDS = 10
const AFTERMATH_SECONDS = 420
const FLAP_SECONDS = 50
/** Source: Kubernetes, `imageBackOffPeriod` and `MaxImageBackOff` in pkg/kubelet/kubelet.go. */
const PULLS = { firstPause: 10, longestPause: 300 }

/** The truth about each pod. noderoll sees only the symptoms. */
export class Faults {
  /** True once the status of a pod has shown the fault of the change. */
  hasChangeShown = false
  /** By app, when it last had a fault that the change has not caused, also a passing one. */
  readonly shownBeside = new Map<string, number>()
  /** The nodes on which a pod has shown any fault. */
  readonly shownOn = new Set<Machine>()
  registryFailsUntil = 0
  #bad: BadChange | undefined
  readonly #world: World

  constructor(world: World, bad: BadChange | undefined) {
    this.#world = world
    this.#bad = bad
    if (world.story.bad?.symptom === 'flaps') this.#flap()
  }

  /** True if such a fault has ended within a kubelet's longest back-off, and the time to notice that. */
  hasJustHadFault(app: string): boolean {
    return seconds() - (this.shownBeside.get(app) ?? -Infinity) < AFTERMATH_SECONDS
  }

  #flap(): void {
    later(() => {
      if (this.#bad !== undefined) this.#world.kubelets.syncAll()
      this.#flap()
    }, FLAP_SECONDS * 1000)
  }

  turnBad(): void {
    this.#bad = this.#world.story.bad
  }

  repair(): void {
    this.#bad = undefined
    this.hasChangeShown = false
  }

  /** True if the change had broken this app, until its repair. */
  wasHit(app: string): boolean {
    const { bad } = this.#world.story
    return bad !== undefined && this.#bad === undefined && (bad.app ?? app) === app
  }

  of(pod: RunningPod): Fault | null {
    const isInBoot = pod.app?.given.crashesInBoot && seconds() < pod.machine.bootedAt + BOOT_SECONDS
    const isFresh = seconds() < pod.pulledAt + (pod.app?.given.crashesFor ?? 0)
    const atStart = seconds() < pod.pulledAt ? 'stuck' : isInBoot || isFresh ? 'crash' : undefined
    const passing = atStart ?? pod.own?.symptom ?? this.#ofLock(pod)
    return this.#ownOf(pod) ?? faultBy('life', passing) ?? this.#withoutServer(pod) ?? this.#withoutQuorum(pod)
  }

  /** When a kubelet that begins a pull now gets its image. */
  nextPull(): number {
    let at = seconds()
    for (let pause = PULLS.firstPause; at < this.registryFailsUntil; pause *= 2)
      at += Math.min(pause, PULLS.longestPause)
    return at
  }

  failsPull(pod: RunningPod): boolean {
    return seconds() < pod.pulledAt || (this.#bad?.symptom === 'no image' && this.#ofChange(pod) !== undefined)
  }

  lastingOf(pod: RunningPod): Fault | null {
    return this.#ownOf(pod) ?? this.#ofBrokenServer(pod)
  }

  /** True if the change breaks this pod only through its server. */
  isCutOff(pod: RunningPod): boolean {
    if (this.#ofChange(pod) === undefined) return this.#ofBrokenServer(pod)?.by === 'change'
    return this.#bad?.symptom === 'cut off' || this.#bad?.symptom === 'no network'
  }

  /** True if the change gives this whole node that fault. */
  hits(machine: Machine, symptom: BadChange['symptom']): boolean {
    return this.#bad?.symptom === symptom && this.#bad.app === undefined && this.#isBad(machine)
  }

  /** True if the change breaks the runs of this CronJob on this node. */
  breaksJob(name: string, machine: Machine): boolean {
    return this.#bad?.app === name && this.#isBad(machine)
  }

  /** Like `hits`, for a test pod that meets the fault. */
  showsOn(machine: Machine, symptom: BadChange['symptom']): boolean {
    this.hasChangeShown ||= this.hits(machine, symptom)
    return this.hits(machine, symptom)
  }

  #isBad({ isChanged, bootedAt, name, bootedSize }: Machine): boolean {
    const { ofUndo, on = name, size = bootedSize } = this.#bad ?? {}
    return (ofUndo ? !isChanged && bootedAt > 0 : isChanged) && on === name && size === bootedSize
  }

  #ownOf(pod: RunningPod): Fault | null {
    const withoutPerson = pod.awaitsPerson ? faultBy('life', 'unready') : null
    return faultBy('life', this.#ofLife(pod)) ?? faultBy('change', this.#ofChange(pod)) ?? withoutPerson
  }

  #withoutServer(pod: RunningPod): Fault | null {
    const uses = pod.app?.given.uses
    if (uses === undefined || this.#world.app(uses.app).ready > 0) return null
    return this.#ofBrokenServer(pod) ?? faultBy('life', uses.symptom)
  }

  /** A person has set up the first start. */
  #withoutQuorum({ app }: RunningPod): Fault | null {
    if (!app?.given.quorum || !this.#world.hasBegun) return null
    const voters = app.pods.filter((one) => one.isRunning && this.#ownOf(one) === null)
    return 2 * voters.length > app.replicas ? null : faultBy('life', 'unready')
  }

  /** A client shares the lasting fault of its server, once each pod of that server has shown one. */
  #ofBrokenServer({ app }: RunningPod): Fault | null {
    const uses = app?.given.uses
    if (uses === undefined) return null
    const causes = this.#world.app(uses.app).pods.map((server) => {
      const by = this.#ownOf(server)?.by
      return by && server.failedAt[by] !== undefined ? by : undefined
    })
    if (causes.length === 0 || causes.includes(undefined)) return null
    return faultBy(causes.includes('change') ? 'change' : 'life', uses.symptom)
  }

  #ofLock(pod: RunningPod): Symptom | undefined {
    if (pod.app?.given.lock === undefined) return undefined
    const holder = this.#world.kubelets.pods.find((one) => one === pod || (one.app === pod.app && one.isRunning))
    return holder === pod ? undefined : pod.app.given.lock
  }

  #ofLife(pod: RunningPod): Symptom | undefined {
    const { app, own, machine, name } = pod
    if (app === undefined) return undefined
    if (pod.lacksImage) return 'stuck'
    const isInPlace =
      app.kind === 'StatefulSet' ? name.endsWith(`-${app.replicas - 1}`) : machine.name === app.place?.on
    const ownSymptom = own?.isPassing ? undefined : own?.symptom
    return app.faultOfVersion(pod) ?? app.outage ?? ownSymptom ?? (isInPlace ? app.place?.symptom : undefined)
  }

  #ofChange({ app, machine }: RunningPod): Symptom | undefined {
    const bad = this.#bad
    if (bad === undefined || app === undefined) return undefined
    const isBad = (one: Machine): boolean => this.#isBad(one)
    if (bad.symptom === 'no pulls' || bad.symptom === 'no resolver' || bad.symptom === 'small packets') return undefined
    if (bad.symptom === 'no gpu') return undefined
    if (bad.symptom === 'no disks') return app.given.volume && isBad(machine) ? 'stuck' : undefined
    if (bad.symptom === 'fails clients') {
      const { uses } = app.given
      const isServedBadly = uses?.app === bad.app && this.#world.app(bad.app).pods.some((one) => isBad(one.machine))
      return isServedBadly ? uses?.symptom : undefined
    }
    if (bad.symptom !== 'cut off' && bad.symptom !== 'no network') {
      const isHit = bad.app === undefined ? app.kind !== 'DaemonSet' : bad.app === app.name
      if (!isHit || !isBad(machine)) return undefined
      if (bad.symptom === 'flaps')
        return Math.round(seconds()) % (3 * FLAP_SECONDS) < FLAP_SECONDS ? undefined : 'unready'
      return bad.symptom === 'no image' ? 'stuck' : bad.symptom
    }
    const servers = this.#world.apps.get(app.given.needs ?? '')?.pods ?? []
    return servers.some((one) => one.isServing && isBad(one.machine) && one.machine !== machine) ? 'unready' : undefined
  }
}

function faultBy(by: Fault['by'], symptom: Symptom | undefined): Fault | null {
  return symptom === undefined ? null : { by, symptom }
}
