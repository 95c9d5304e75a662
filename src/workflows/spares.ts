import type { VerifyJob } from '../api/verify-activities.js'
import type { Peers } from '../core/new-node.js'
import type { Control } from './control.js'

/** The new nodes of a rollout. Several old nodes can wait for the same new nodes, but each is verified only once. */
export class Spares {
  private readonly control: Control
  private readonly verifications = new Map<string, Promise<void>>()
  private readonly reads = new Map<string, Promise<Peers>>()
  /** Verified nodes that no old node counts on yet. */
  private free: readonly VerifyJob[] = []

  constructor(control: Control) {
    this.control = control
  }

  /** Reads the old nodes of a group only once, because the rollout deletes them. */
  async peersOf(group: string, read: () => Promise<Peers>): Promise<Peers> {
    const known = this.control.groups[group]
    if (known !== undefined) return known.peers
    const reading = this.reads.get(group) ?? read()
    this.reads.set(group, reading)
    const peers = await reading.finally(() => this.reads.delete(group))
    this.control.groups[group] ??= { peers, verified: [] }
    return peers
  }

  /** Returns the ids of the machines of this group that have passed the verification. */
  verifiedIn(group: string): readonly string[] {
    return this.control.groups[group]?.verified ?? []
  }

  async verifyOnce(spare: VerifyJob, verify: () => Promise<unknown>): Promise<void> {
    const { machineId, group = '' } = spare.node
    if (this.verifiedIn(group).includes(machineId)) return
    const record = (): void => {
      this.control.groups[group]?.verified.push(machineId)
      this.free = [...this.free, spare]
    }
    const verifying = this.verifications.get(machineId) ?? verify().then(record)
    this.verifications.set(machineId, verifying)
    await verifying.finally(() => this.verifications.delete(machineId))
  }

  /** Takes the newest verified node of a group. There is none if the group had more old nodes than it needs. */
  take(group: string): VerifyJob | undefined {
    const spare = this.free.findLast(({ node }) => node.group === group)
    this.free = this.free.filter((one) => one !== spare)
    return spare
  }

  /** Call this if the old node stays. The next old node then finds the spare, and verifies it again. */
  forget({ node: { machineId, group = '' } }: VerifyJob): void {
    const known = this.control.groups[group]
    if (known !== undefined) known.verified = known.verified.filter((id) => id !== machineId)
  }
}
