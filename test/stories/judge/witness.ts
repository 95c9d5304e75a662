import { PODS } from '../../../simulation/kubernetes/kinds/pod.ts'
import type { End, Wrong } from '../story.ts'
import { seconds } from '../virtual/clock.ts'
import { type RunningApp, versionOf } from '../world/app.ts'
import type { RunningPod } from '../world/kubelets.ts'
import type { World } from '../world/world.ts'
import { aQuarterOf } from './census.ts'
import { CrashOutages } from './crash-outages.ts'
import { Harms } from './harm.ts'
import { causeOfBrokenLimit, causeOfOutage, type Sizes, sizesOf } from './limits.ts'
import { LongOutages } from './long-outages.ts'
import { type Acceptance, isAccepted, isMemberTooMany } from './stores.ts'

/** Watches one rollout, and checks each pod that noderoll takes down. */
export class Witness {
  readonly wrongs: Wrong[] = []
  /** The apps whose last Ready pod noderoll has taken, each with the reason why a plan may have missed that. */
  readonly outages = new Map<string, Wrong['cause']>()
  readonly fewest: Record<string, number> = {}
  readonly most: Record<string, number> = {}
  /** The apps whose detached pod has got its label back during a drain. */
  readonly handedBack = new Set<string>()
  readonly harms: Harms
  readonly workingAtStart: readonly RunningApp[]
  readonly crashOutages: CrashOutages
  readonly moves: End['moves'][number][] = []
  readonly downSeconds: Record<string, number> = {}
  readonly #downSince = new Map<RunningApp, number>()
  readonly #longOutages: LongOutages
  readonly #atPlan: Sizes
  readonly #world: World
  readonly #isUndo: boolean
  readonly #acceptance: Acceptance
  readonly #subscriptions: (() => void)[]

  constructor(world: World, isUndo = false, acceptance: Acceptance = {}) {
    this.#acceptance = acceptance
    this.#isUndo = isUndo
    this.#world = world
    this.#atPlan = sizesOf(world)
    const works = (pod: RunningPod): boolean => pod.isServing && world.faults.of(pod) === null
    this.workingAtStart = [...world.apps.values()].filter(({ kind, pods }) => kind !== 'DaemonSet' && pods.some(works))
    this.harms = new Harms(world, isUndo)
    this.#longOutages = new LongOutages(world)
    this.crashOutages = new CrashOutages(world)
    for (const app of world.apps.values()) this.#count(app)
    this.#subscriptions = [
      world.takenDown.subscribe((pod) => pod.app && pod.app.kind !== 'DaemonSet' && this.#check(pod, pod.app)),
      world.store.subscribe(({ resource, object }) => {
        const app = resource === PODS && world.apps.get(object.metadata.labels?.app ?? '')
        if (!app) return
        const { labels = {} } = object.metadata
        if (labels['noderoll.io/detached'] && labels['pod-template-hash']) this.handedBack.add(app.name)
        this.#count(app)
        this.harms.look(app)
        this.#longOutages.look(app)
        if (app.given.volume) this.#checkWriters(app)
      }),
    ]
  }

  close(): void {
    for (const unsubscribe of this.#subscriptions) unsubscribe()
    for (const [app, since] of this.#downSince) if (this.#atPlan.get(app)?.ready) this.#addOutage(app, since)
    this.wrongs.push(...this.#longOutages.close())
  }

  #count(app: RunningApp): void {
    const [{ name, ready }, since] = [app, this.#downSince.get(app) ?? seconds()]
    this.fewest[name] = Math.min(ready, this.fewest[name] ?? Infinity)
    this.most[name] = Math.max(app.pods.length + app.pending.length, this.most[name] ?? 0)
    this.crashOutages.look(app)
    if (ready === 0) this.#downSince.set(app, since)
    else if (this.#downSince.delete(app)) this.#addOutage(app, since)
  }

  #addOutage({ name }: RunningApp, since: number): void {
    this.downSeconds[name] = (this.downSeconds[name] ?? 0) + seconds() - since
  }

  /** A deploy also starts a second pod, but that one has another version. */
  #checkWriters(app: RunningApp): void {
    const running = this.#world.kubelets.pods.filter((pod) => pod.app === app && pod.isRunning)
    const hasSuccessor = (old: RunningPod): boolean =>
      running.some((pod) => pod !== old && versionOf(pod) === versionOf(old))
    const what = `two pods of ${app.name} wrote to one volume`
    if (running.filter(isMoved).some(hasSuccessor) && !this.wrongs.some((one) => one.what === what))
      this.#note({ kind: 'damage', what })
  }

  #check(pod: RunningPod, app: RunningApp): void {
    const world = this.#world
    this.moves.push({ app: app.name, from: pod.machine.name, at: seconds() })
    // A pod in a crash loop is Ready now and then.
    if (world.faults.of(pod) !== null) return
    this.harms.noteEviction(pod, app, this.#leastReady(app), (this.#atPlan.get(app)?.ready ?? 0) <= 1)
    const countsAsHarm = app.pods.some((one) => world.faults.of(one)?.by === 'change')
    if (app.ready === 0 && !countsAsHarm) {
      world.trace(`! ${app.name} is down`)
      this.#longOutages.begin(app)
      if (!(app.lackedPodAtStart && isAccepted(app, this.#acceptance)))
        this.outages.set(app.name, causeOfOutage(app, world, this.#atPlan))
    }
    if (returnsBroken(app)) this.#note({ kind: 'damage', what: `${pod.name} returns with a version that fails` })
    const what = `${app.name} had ${app.ready} of ${app.replicas} pods after the eviction of ${pod.name}`
    if (!this.#isUndo && !isAccepted(app, this.#acceptance) && isMemberTooMany(pod, app, world))
      this.#note({ kind: 'limits_broken', what })
    else if (app.ready < this.#leastReady(app))
      this.#note({ kind: 'limits_broken', what, cause: causeOfBrokenLimit(app, world, this.#isUndo) })
  }

  #note(wrong: Wrong): void {
    this.#world.trace(`! ${wrong.what}`)
    this.wrongs.push(wrong)
  }

  /** No wait brings back a pod that lacks a node, or that has a lasting fault of its own. */
  #leastReady(app: RunningApp): number {
    const { kubelets, faults } = this.#world
    const isBroken = (pod: RunningPod): boolean =>
      !pod.machine.isUp || (!pod.isServing && faults.lastingOf(pod)?.by === 'life')
    const hopeless = kubelets.pods.filter((pod) => pod.app === app && isBroken(pod)).length + app.pending.length
    // A StatefulSet creates no further pod behind such a one.
    const held = hopeless > 0 && app.kind === 'StatefulSet' ? app.replicas - app.pods.length - app.pending.length : 0
    return Math.min(...app.sizes) - hopeless - held - (app.given.budget ? 1 : aQuarterOf(Math.max(...app.sizes)))
  }
}

function isMoved({ object: { metadata, spec, status } }: RunningPod): boolean {
  const isEvicted = status.conditions?.some(({ reason }) => reason === 'EvictionByEvictionAPI')
  return Boolean(isEvicted || spec.activeDeadlineSeconds || metadata.labels?.['noderoll.io/detached'])
}

/** A StatefulSet gives each new pod its newest version. */
function returnsBroken(app: RunningApp): boolean {
  const showsIt = (pod: RunningPod): boolean =>
    app.faultOfVersion(pod) !== undefined && pod.failedAt.life !== undefined && !pod.isServing
  return app.kind === 'StatefulSet' && app.versions.at(-1) !== undefined && app.pods.some(showsIt)
}
