import { Changes } from '../../../simulation/changes.ts'
import { bootstrap } from '../../../simulation/kubernetes/bootstrap.ts'
import { startControllers } from '../../../simulation/kubernetes/controllers/controllers.ts'
import { NODES } from '../../../simulation/kubernetes/kinds/node.ts'
import { Registry } from '../../../simulation/kubernetes/objects/registry.ts'
import { Store } from '../../../simulation/kubernetes/objects/store.ts'
import { Gate } from '../../../simulation/kubernetes/server/gate.ts'
import { Longhorn } from '../../support/operators/longhorn.ts'
import type { Operator } from '../../support/operators/operator.ts'
import type { Moment, Story } from '../story.ts'
import { later, noteChange, seconds, sleep } from '../virtual/clock.ts'
import { apiOf } from './api.ts'
import { RunningApp } from './app.ts'
import { Faults } from './faults.ts'
import { Kubelets, type RunningPod } from './kubelets.ts'
import { type Joining, Machine } from './machine.ts'
import { runTestPods } from './test-pods.ts'

/** The first rollout begins at this time, so that pods and old damage have an age. */
export const START_SECONDS = 2_400
const OPERATOR_MS = 2_000

/** The controllers, the scheduler and the containers of `simulation`, with the machines and the apps of a story. */
export class World {
  readonly store = new Store(1)
  readonly registry = new Registry(this.store)
  readonly api = apiOf(
    this.registry,
    () => [...this.apps.values()].some((app) => app.given.isWebhook && app.ready === 0),
    (node) => new Date(Date.now() + Math.round((this.machine(node).renewedAt - seconds()) * 1000)),
  )
  readonly machines = new Map<string, Machine>()
  readonly deleted = new Map<string, Machine>()
  readonly apps = new Map<string, RunningApp>()
  readonly moments = new Changes<Moment>()
  /** Each Ready pod that noderoll has evicted, or stopped with its machine. */
  readonly takenDown = new Changes<RunningPod>()
  readonly stops: { readonly name: string; readonly cordoned: number }[] = []
  readonly rescues: number[] = []
  readonly timeline: string[] = []
  readonly kubelets = new Kubelets(this)
  readonly faults: Faults
  readonly story: Story
  isRolling = false
  /** While this is set, no further event of the story begins. */
  isCalm = false

  constructor(story: Story) {
    this.story = story
    this.faults = new Faults(this, story.life?.some(({ what }) => what === 'change turns bad') ? undefined : story.bad)
    startControllers(this.registry, new Gate())
    bootstrap(this.registry, [])
    this.store.subscribe(noteChange)
    this.store.subscribe(({ resource, object: { metadata } }) => {
      if (resource === NODES && this.tainted.includes(metadata.name)) this.moments.emit(`${metadata.name} is tainted`)
    })
  }

  /** `sizes` are those of w-1, w-2 and so on. Default: small. */
  async build(sizes: readonly string[] = []): Promise<void> {
    const { nodes = 3, life = [], apps, hasLonghorn } = this.story
    const names = Array.from({ length: nodes }, (_, at) => `w-${at + 1}`)
    if (life.some(({ on }) => on === 'spot')) names.push('spot')
    for (const [at, name] of names.entries()) this.machines.set(name, new Machine(this, name, sizes[at]))
    runTestPods(this)
    if (hasLonghorn) this.runOperator(new Longhorn())
    for (const app of apps) this.apps.set(app.name, new RunningApp(this, app))
    const isPlaced = ({ given }: RunningApp): number =>
      Number(Boolean(given.pinnedTo ?? given.on ?? given.zone !== undefined))
    for (const app of [...this.apps.values()].sort((a, b) => isPlaced(b) - isPlaced(a))) {
      await sleep(OPERATOR_MS + 1_000)
      app.isAbsent = life.some((event) => event.what === 'create' && this.app(event.app) === app)
      if (!app.isAbsent) await app.create()
    }
  }

  /** The bad change of the story is in the nodes of the pool `new`, and in those with a new size. */
  join(name: string, joining: Joining, offering?: string): void {
    this.trace(`* ${name} joins the pool ${joining.pool}`)
    const machine = new Machine(this, name, offering, name, joining)
    this.machines.set(name, Object.assign(machine, { isChanged: joining.pool === 'new' || offering !== undefined }))
  }

  /** The operator acts a moment after each change in the cluster. */
  runOperator(operator: Operator): void {
    let isDue = false
    const reconcileSoon = (): void => {
      if (isDue) return
      isDue = true
      later(() => {
        isDue = false
        void operator.reconcile(this.api)
      }, OPERATOR_MS)
    }
    this.store.subscribe(reconcileSoon)
    reconcileSoon()
  }

  app(name: string | undefined): RunningApp {
    return this.apps.get(name ?? this.story.apps[0]?.name ?? '') ?? missing(`app ${name}`)
  }

  machine(name: string | undefined): Machine {
    return this.machines.get(name ?? '') ?? this.deleted.get(name ?? '') ?? missing(`node ${name}`)
  }

  /** The machines that the provider lists. `init` would give the node `spot` a pool, unless another provider has it. */
  get listed(): Machine['facts'][] {
    return [...this.machines.values()].flatMap(({ name, facts }) => (this.story.init && name === 'spot' ? [] : facts))
  }

  get room(): number {
    return this.story.room ?? 32
  }

  get hasBegun(): boolean {
    return seconds() >= START_SECONDS
  }

  /** The nodes that noderoll has cordoned. */
  get cordoned(): string[] {
    const all = this.store.list(NODES).flatMap(({ metadata, spec }) => (spec.unschedulable ? metadata.name : []))
    return all.filter((name) => !this.machine(name).isCordonedByHand)
  }

  get tainted(): string[] {
    const nodes = this.store
      .list(NODES)
      .filter(({ spec }) => spec.taints?.some((one) => one.effect === 'PreferNoSchedule'))
    return nodes.map(({ metadata }) => metadata.name)
  }

  get changed(): string[] {
    return [...this.machines.values()].flatMap(({ name, isChanged }) => (isChanged ? name : []))
  }

  readonly trace = (line: string): void => {
    this.timeline.push(`${(seconds() - START_SECONDS).toFixed(0).padStart(6)} ${line}`)
  }
}

function missing(what: string): never {
  throw new Error(`this story has no ${what}`)
}
