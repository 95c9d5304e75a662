import type { Occasion, RecoveryJob, UnfitNode } from '../../api/workloads.js'
import { type BatchJob, batchNodeName } from '../../core/batch.js'
import type { RolloutSpec } from '../../core/spec.js'
import { isToDelete } from '../../core/strategies/rules.js'
import {
  type Disturbance,
  type Disturbed,
  type Disturbs,
  disturbanceOf,
  LATEST_NODES,
  type UntriedNode,
  type WorkloadNews,
  withChange,
  withDisturbed,
  withOpenChanged,
  withRecovered,
  withUntried,
} from '../../core/workloads/ledger.js'
import { isDaemonSet, type WorkloadId, workloadPolicy } from '../../core/workloads/workload.js'
import type { Control } from '../control.js'

/** Keeps the ledger of a rollout up to date: which workloads its nodes disturb, and which nodes it has changed. */
export class WorkloadTracker {
  readonly isOn: boolean
  /** Changed nodes on which no pod starts, by machine id. */
  readonly unfit = new Map<string, UnfitNode>()
  private readonly spec: RolloutSpec
  private readonly control: Control
  /** The workloads of the nodes that are in progress or in quarantine. */
  private readonly byNode = new Map<string, readonly WorkloadId[]>()
  private readonly emptied = new Set<string>()

  constructor(spec: RolloutSpec, control: Control) {
    this.spec = spec
    this.control = control
    this.isOn = workloadPolicy(spec).recovery === 'wait'
  }

  /** The input for the choice of the next nodes. */
  get disturbance(): Disturbance | undefined {
    if (!this.isOn) return undefined
    const overdueBeforeMs = Date.now() - workloadPolicy(this.spec).timeoutSeconds * 1000
    return {
      ...disturbanceOf(this.control.ledger, new Set([...this.byNode.values()].flat()), overdueBeforeMs),
      occupied: [...this.byNode.keys()].filter((name) => !this.emptied.has(name)),
    }
  }

  /** Makes the first change wait for evicted pods, as if this rollout had changed these nodes. */
  inherit(untried: readonly UntriedNode[]): void {
    this.control.ledger = withUntried(this.control.ledger, untried, Date.now())
  }

  /** Records the result of a choice, right before its nodes start. */
  hear(news: WorkloadNews | undefined): void {
    if (news === undefined) return
    const { control } = this
    const held = new Set([...this.byNode.values()].flat())
    this.recovered(news.recovered.filter((id) => !held.has(id)))
    control.ledger = withOpenChanged(control.ledger, news.progressing, (one) => ({ ...one, dueSinceMs: Date.now() }))
    this.disturb(news)
  }

  disturb({ byNode, warnings }: Disturbs): void {
    for (const [name, workloads] of Object.entries(byNode)) {
      this.byNode.set(
        name,
        workloads.map(({ id }) => id),
      )
      this.emptied.delete(name)
    }
    this.control.ledger = withDisturbed(this.control.ledger, Object.values(byNode).flat())
    this.control.warn(warnings)
  }

  recovered(ids: readonly WorkloadId[]): void {
    this.control.ledger = withRecovered(this.control.ledger, ids)
  }

  drained(name: string): void {
    this.emptied.add(name)
  }

  evictedFrom(name: string): Disturbed[] {
    return this.open(this.byNode.get(name) ?? []).filter(({ id }) => !isDaemonSet(id))
  }

  foundUnfit(nodes: readonly UnfitNode[]): void {
    for (const unfit of nodes) this.unfit.set(unfit.node.machineId, unfit)
  }

  /** Records that the node, or its replacement, runs with the new settings. */
  changed({ node, token }: BatchJob, sinceMs: number): void {
    if (node.node === null) return
    const change = { pool: node.pool, name: isToDelete(node) ? null : node.node, token, sinceMs }
    this.control.ledger = withChange(this.control.ledger, change)
  }

  /** From now on, the pods of this node must run again, unless it stays cordoned in quarantine. */
  ended({ node }: BatchJob): void {
    const { control } = this
    const name = batchNodeName(node)
    const ids = this.byNode.get(name) ?? []
    this.drained(name)
    if (control.view.quarantined?.some((one) => one.name === name)) return
    this.byNode.delete(name)
    this.emptied.delete(name)
    const how = node.keepsPods ? { inPlace: true as const } : {}
    control.ledger = withOpenChanged(control.ledger, ids, (one) => ({ dueSinceMs: Date.now(), ...one, ...how }))
  }

  open(ids: readonly WorkloadId[]): Disturbed[] {
    return this.control.ledger.open.filter(({ id }) => ids.includes(id))
  }

  recoveryJob(occasion: Occasion, workloads: readonly Disturbed[]): RecoveryJob {
    const {
      ledger: { changes, untried = [] },
      running,
    } = this.control
    // Only the end of the rollout needs all changed nodes. In each wait, they would fill the history.
    const nodes = occasion.kind === 'atEnd' ? changes.nodes : [...untried, ...changes.nodes].slice(-LATEST_NODES)
    const inProgress = running.flatMap(({ node }) => node ?? [])
    return { spec: this.spec, occasion, workloads, changes: { ...changes, nodes }, inProgress }
  }
}
