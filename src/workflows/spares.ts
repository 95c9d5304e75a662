import type { Healthy, VerifyJob } from '../api/verify-activities.ts'
import type { SpareTurn } from '../core/groups/new-node.ts'
import type { BatchNode } from '../core/model/batch.ts'
import type { Offer } from '../core/model/offer.ts'
import { SharedSteps } from './shared-steps.ts'
import type { RolloutState } from './state/rollout-state.ts'

/** The new nodes of a rollout. Several old nodes can wait for the same new nodes, but each is verified only once. */
export class Spares {
  private readonly change: RolloutState['change']
  private readonly fleet: RolloutState['fleet']
  private readonly verifications = new SharedSteps<void>()
  private readonly reads = new SharedSteps<Offer>()
  /** Verified nodes that no old node counts on yet. */
  private free: readonly VerifyJob[] = []
  /** The old nodes that wait for a new node, in order. */
  private queue: readonly BatchNode[] = []

  constructor({ change, fleet }: RolloutState) {
    this.change = change
    this.fleet = fleet
  }

  /** The ids of the new machines of all groups that have passed the verification. */
  get verified(): string[] {
    return Object.values(this.change.known.groups).flatMap(({ verified }) => verified)
  }

  /** Reads the old nodes of a group only once, because the rollout deletes them. */
  async peersOf(group: string, read: () => Promise<Offer>): Promise<Offer> {
    const known = this.change.known.groups[group]
    if (known !== undefined) return known.peers
    const peers = await this.reads.run(group, read)
    this.change.observe({ kind: 'peersRead', group, peers })
    return peers
  }

  /** Returns the ids of the machines of this group that have passed the verification. */
  verifiedIn(group: string): readonly string[] {
    return this.change.known.groups[group]?.verified ?? []
  }

  async verifyOnce(spare: VerifyJob, verify: () => Promise<Healthy>): Promise<void> {
    const { machineId, pool, group = '' } = spare.node
    if (this.verifiedIn(group).includes(machineId)) return
    const record = (healthy: Healthy): void => {
      this.change.apply({ kind: 'touched', pool, machineId, newIn: group })
      this.fleet.add(spare.node)
      this.change.keepOffer(spare, healthy)
      this.free = [...this.free, spare]
    }
    await this.verifications.run(machineId, () => verify().then(record))
  }

  /** Keeps an old node in the queue of its group while `wait` runs. */
  async inQueue<T>(node: BatchNode, wait: () => Promise<T>): Promise<T> {
    this.queue = [...this.queue, node]
    try {
      return await wait()
    } finally {
      this.queue = this.queue.filter((one) => one !== node)
    }
  }

  turnOf({ machineId, group = '' }: BatchNode): SpareTurn {
    const isFree = (id: string): boolean => this.free.some(({ node }) => node.machineId === id)
    const inProgress = this.fleet.nodes.running.map((one) => one.machineId)
    const ahead = this.queue.filter((one) => one.group === group).findIndex((one) => one.machineId === machineId)
    return { taken: [...this.verifiedIn(group).filter((id) => !isFree(id)), ...inProgress], ahead }
  }

  /** Takes the newest verified node of a group. There is none if the group had more old nodes than it needs. */
  take(group: string): VerifyJob | undefined {
    const spare = this.free.findLast(({ node }) => node.group === group)
    this.free = this.free.filter((one) => one !== spare)
    return spare
  }

  /** Call this if the old node stays. The next old node then finds the spare, and verifies it again. */
  forget({ node: { machineId, group = '' } }: VerifyJob): void {
    this.change.observe({ kind: 'spareUnused', group, machineId })
  }
}
