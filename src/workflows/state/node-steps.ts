import { type Batch, type BatchNode, batchNodeName, type RunningNode } from '../../core/model/batch.ts'
import { isEnded, type LoggedStep, type NodeProgress, type NodeStep } from '../../core/model/progress.ts'

interface Tracked {
  readonly of: BatchNode
  readonly startedAtMs: number
  readonly shown: NodeProgress
}

/** The current step of each node that the rollout works on. */
export class NodeSteps {
  /** What the whole rollout waits for, for example the preflight. */
  waitsFor: readonly string[] = []
  /** Ids of the machines whose nodes do not have their turn to drain yet. */
  private readonly queued = new Set<string>()
  /** All steps of this run, after the last steps of the run before it. */
  readonly log: LoggedStep[]
  private readonly nodes = new Map<string, Tracked>()

  constructor(earlier: readonly LoggedStep[]) {
    this.log = [...earlier]
  }

  /** Starts to track the nodes of a batch. Removes the nodes of earlier batches that are no longer in progress. */
  begin(batch: Batch): void {
    for (const [name, { shown }] of this.nodes) if (isEnded(shown.step)) this.nodes.delete(name)
    for (const node of batch.nodes) this.enter(node, 'waiting')
  }

  enter(of: BatchNode, step: NodeStep): void {
    const node = batchNodeName(of)
    const startedAtMs = this.nodes.get(node)?.startedAtMs ?? Date.now()
    const shown = { node, pool: of.pool, step, since: new Date().toISOString(), waitsFor: [] }
    if (this.nodes.get(node)?.shown.step !== step)
      this.log.push({ number: (this.log.at(-1)?.number ?? 0) + 1, node, step, at: shown.since })
    this.nodes.set(node, { of, startedAtMs, shown })
  }

  /** Stores what a node waits for. If `subject` is not a node in progress, the whole rollout waits. */
  hear(subject: string, waitsFor: readonly string[]): void {
    const node = this.nodes.get(subject)
    if (node === undefined) this.waitsFor = waitsFor
    else this.nodes.set(subject, { ...node, shown: { ...node.shown, waitsFor } })
  }

  endWaitOfRollout(): void {
    this.waitsFor = []
  }

  enqueue(machineId: string): void {
    this.queued.add(machineId)
  }

  dequeue(machineId: string): void {
    this.queued.delete(machineId)
  }

  get running(): RunningNode[] {
    return [...this.nodes.values()]
      .filter(({ shown }) => !isEnded(shown.step))
      .map(({ of: { machineId, node, surge, pool, zone }, shown }) => ({
        machineId,
        node,
        pool,
        isDraining: shown.step === 'drain',
        ...(this.queued.has(machineId) && { isQueued: true as const }),
        ...(surge === undefined ? {} : { surge, zone }),
      }))
  }

  get shown(): NodeProgress[] {
    return [...this.nodes.values()].map(({ shown }) => shown)
  }

  /** Seconds since the rollout chose this node. */
  secondsOf(of: BatchNode): number {
    const node = this.nodes.get(batchNodeName(of))
    return node === undefined ? 0 : (Date.now() - node.startedAtMs) / 1000
  }

  /** True while a node with a spare is in its last steps. */
  get isDeleting(): boolean {
    return [...this.nodes.values()].some(
      ({ of, shown: { step } }) => of.surge === true && (step === 'removeMachine' || step === 'uncordon'),
    )
  }

  /** True while a node is in its preflight or its cordon. */
  get isCordoning(): boolean {
    return [...this.nodes.values()].some(
      ({ of, shown: { step } }) => (step === 'waiting' && !this.queued.has(of.machineId)) || step === 'cordon',
    )
  }
}
