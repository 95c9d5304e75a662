import { NO_TURNS, type TurnKind, type Turns, withTurn } from '../../core/choice/loop-guard.ts'
import { type NodeTimes, withNodeTime } from '../../core/choice/node-times.ts'
import { ONE_SLOT, type SlowStart } from '../../core/choice/slow-start.ts'
import {
  type Batch,
  type BatchNode,
  batchNodeName,
  type FleetView,
  leftToRoll,
  type Position,
  START_POSITION,
  takesDown,
} from '../../core/model/batch.ts'
import type { LoggedStep, NodeStep, Progress } from '../../core/model/progress.ts'
import { isToDelete } from '../../core/strategies/rules.ts'
import { bounded, MOST_NAMES } from '../../core/text/lists.ts'
import { NodeSteps } from './node-steps.ts'
import type { Requests } from './requests.ts'

type Names = Progress['done']
const NO_NAMES: Names = { count: 0, names: [] }

export type CarriedFleet = Pick<
  Fleet,
  'view' | 'position' | 'batchNumber' | 'done' | 'deleted' | 'added' | 'undoing' | 'nodeTimes' | 'turns' | 'slowStarts'
> & {
  readonly lastSteps: readonly LoggedStep[]
  readonly considered?: Fleet['considered']
}

/** The nodes of this rollout: how many are left, which are in progress, and which are done. */
export class Fleet {
  readonly nodes: NodeSteps
  /** From the latest choice. */
  view: FleetView
  batch: Batch | null = null
  batchNumber: number
  done: Names
  deleted: Names
  added: Names
  /** Set while the rollout undoes its change: the failure of the soak, and the nodes that were done until then. */
  undoing: { readonly why: string; readonly done: Names } | null
  nodeTimes: NodeTimes
  turns: Turns
  slowStarts: Readonly<Record<string, SlowStart>>
  /** The keys of the machines that a task or a reboot has looked at. */
  considered: readonly string[] | undefined
  /** How many nodes are done, in progress or to go. */
  private total: number
  private tried: Omit<Position, 'maxUnavailable'>
  private readonly requests: Requests
  private readonly show: () => void

  constructor(earlier: Partial<CarriedFleet>, requests: Requests, show: () => void) {
    this.nodes = new NodeSteps(earlier.lastSteps ?? [])
    this.view = earlier.view ?? { counts: [], skipped: [], notes: [], quarantined: [] }
    this.batchNumber = earlier.batchNumber ?? 0
    this.done = earlier.done ?? NO_NAMES
    this.deleted = earlier.deleted ?? NO_NAMES
    this.added = earlier.added ?? NO_NAMES
    this.undoing = earlier.undoing ?? null
    this.nodeTimes = earlier.nodeTimes ?? {}
    this.turns = earlier.turns ?? NO_TURNS
    this.slowStarts = earlier.slowStarts ?? {}
    this.total = this.done.count + leftToRoll(this.view.counts)
    this.considered = earlier.considered
    this.tried = earlier.position ?? START_POSITION
    this.requests = requests
    this.show = show
  }

  carried(): CarriedFleet {
    const { view, position, batchNumber, done, deleted, added, undoing, nodeTimes, turns, slowStarts } = this
    const lastSteps = this.nodes.log.slice(-MOST_NAMES)
    return {
      view,
      position,
      batchNumber,
      done,
      deleted,
      added,
      undoing,
      nodeTimes,
      turns,
      slowStarts,
      lastSteps,
      considered: this.considered,
    }
  }

  /** What the choice of the next nodes must know of this rollout. */
  get position(): Position {
    return { ...this.tried, maxUnavailable: this.requests.maxUnavailable }
  }

  consider(keys: Fleet['considered']): void {
    this.considered = keys
  }

  get toGo(): number {
    return Math.max(0, this.total - this.done.count - this.nodes.running.length)
  }

  look(view: FleetView): void {
    // A node in progress is out of date at first, and then no longer. So only a count without such nodes is exact.
    const running = this.nodes.running.length
    const most = this.done.count + running + leftToRoll(view.counts)
    this.total = running === 0 ? most : Math.min(this.total, most)
    this.view = view
    this.show()
  }

  begin(batch: Batch): void {
    this.batch = batch
    this.batchNumber++
    this.nodes.begin(batch)
  }

  step(node: BatchNode, step: NodeStep): void {
    this.nodes.enter(node, step)
    if (step === 'done') this.countDone(node)
    this.show()
  }

  /** Shows the quarantine in `progress` immediately, not only after noderoll has chosen the next batch. */
  quarantine(node: BatchNode, why: string): void {
    const now = { name: batchNodeName(node), pool: node.pool, why: `in quarantine: ${why}` }
    this.view = { ...this.view, quarantined: [...this.quarantinedExcept(node), now] }
    this.step(node, 'quarantined')
  }

  /** Records that this batch retries its nodes in quarantine. Each node gets only one retry. */
  tryAgain(batch: Batch): void {
    const retried = [...(this.tried.retried ?? []), ...batch.nodes.map((node) => node.machineId)]
    this.tried = { ...this.tried, retried }
  }

  limitSurge(pool: string, count: number): void {
    this.tried = { ...this.tried, maxSurge: { ...this.tried.maxSurge, [pool]: count } }
  }

  slowStartOf(pool: string): SlowStart {
    return this.slowStarts[pool] ?? ONE_SLOT
  }

  pace(pool: string, change: (before: SlowStart) => SlowStart): void {
    this.slowStarts = { ...this.slowStarts, [pool]: change(this.slowStartOf(pool)) }
  }

  countTurn(kind: TurnKind, node: BatchNode): void {
    const poolSize = this.view.counts.find(({ pool }) => pool === node.pool)?.machines ?? 0
    this.turns = withTurn(this.turns, kind, node, poolSize)
  }

  /** Notes a new node that has passed its verification. */
  add(node: BatchNode): void {
    this.added = withName(this.added, batchNodeName(node))
  }

  /** A node that was done has turned out to be unfit. */
  takeBack(name: string): void {
    this.done = withoutName(this.done, name)
  }

  /** Forgets the work so far, because the undo changes the same nodes again. */
  turnBack(why: string): void {
    this.undoing = { why, done: this.done }
    this.done = NO_NAMES
    this.turns = NO_TURNS
    this.slowStarts = {}
    this.tried = { ...this.tried, retried: [], recovered: [] }
  }

  private quarantinedExcept(node: BatchNode): NonNullable<FleetView['quarantined']> {
    return this.view.quarantined.filter(({ name }) => name !== batchNodeName(node))
  }

  private countDone(node: BatchNode): void {
    const { machineId, how, pool } = node
    this.view = { ...this.view, quarantined: this.quarantinedExcept(node) }
    if (this.batch?.recovery && how !== 'start')
      this.tried = { ...this.tried, recovered: [...(this.tried.recovered ?? []), machineId] }
    if (takesDown(node)) {
      this.nodeTimes = withNodeTime(this.nodeTimes, pool, this.nodes.secondsOf(node))
      // Reduce the number of out-of-date machines here, because noderoll counts them again only for the next batch.
      const counts = this.view.counts.map((one) =>
        one.pool === pool ? { ...one, outOfDate: Math.max(0, one.outOfDate - 1) } : one,
      )
      this.view = { ...this.view, counts }
    }
    // One host can be in several pools, for example etcd and control. Count it once for each pool.
    const isInSeveral =
      (node.role ?? (node.node === null && node.strategy !== undefined ? node.type : 'worker')) !== 'worker'
    const name = `${batchNodeName(node)}${isInSeveral ? ` (${pool})` : ''}`
    this.done = withName(this.done, name)
    if (!isToDelete(node)) return
    if (this.undoing === null) this.deleted = withName(this.deleted, name)
    if (this.added.names.includes(name)) this.added = withoutName(this.added, name)
  }
}

/** noderoll may start a stopped node in one batch and change it in a later batch. Such a node counts only once. */
function withName(nodes: Names, name: string): Names {
  return nodes.names.includes(name) ? nodes : { count: nodes.count + 1, names: bounded([...nodes.names, name]) }
}

function withoutName({ count, names }: Names, name: string): Names {
  return { count: count - 1, names: names.filter((one) => one !== name) }
}
