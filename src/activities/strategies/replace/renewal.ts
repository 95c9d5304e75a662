import { failure } from '../../../api/failures.ts'
import { type Member, nameOf } from '../../../core/model/member.ts'
import { failedReplacements, lackedCapacity } from '../../../core/strategies/replace/failed-replacements.ts'
import { groupMembers } from '../../../core/strategies/replace/group-members.ts'
import { sayNames } from '../../../core/text/lists.ts'
import type { ClusterFacts } from '../../cluster/facts.ts'
import type { LeaseStep } from '../../run/define-step.ts'
import { runningChanges } from '../../workloads/changed-facts.ts'
import { adjustGroup } from './adjust-group.ts'
import { removeIfUseless } from './useless-machines.ts'

/** A person may just have repaired the machine. It gets this share of `verify.timeout` to join. */
const SHARE_TO_JOIN = 1 / 5

/** Deletes the new machines at which an earlier rollout has failed, so that their groups create others. */
export class Renewal {
  readonly #step: LeaseStep
  readonly #verifySeconds: number
  /** The machines from before this step. Each retry renews them once. */
  #earlier: ReadonlySet<string> | undefined
  readonly #tried = new Set<string>()

  constructor(step: LeaseStep, verifySeconds: number) {
    this.#step = step
    this.#verifySeconds = verifySeconds
  }

  /** Call it before a group can grow. */
  see({ machines }: ClusterFacts): void {
    this.#earlier ??= new Set(machines.map(({ id }) => id))
  }

  /** Returns the reasons to wait. Throws if a further machine gets no capacity either. */
  async advance(facts: ClusterFacts): Promise<string[]> {
    const failed = runningChanges(facts).flatMap((change) => {
      const members = change.groups.flatMap((id) => groupMembers(id, facts))
      return failedReplacements(change, members, facts.record.value)
    })
    const isEarlier = ({ machine }: Member): boolean => this.#earlier?.has(machine.id) === true
    const refused = failed.find((member) => lackedCapacity(member) && !isEarlier(member))?.machine
    if (refused)
      throw failure('CapacityUnavailable', `the provider has no capacity for ${refused.name}: ${refused.failure?.why}`)

    const due = failed.filter((member) => isEarlier(member) && !this.#tried.has(member.machine.id))
    const mayJoin = this.#step.attempt.sinceScheduledMs() < this.#verifySeconds * SHARE_TO_JOIN * 1000
    if (mayJoin && !due.every(lackedCapacity))
      return [`${sayNames(due.map(nameOf))} must become Ready soon, or noderoll asks for another machine`]
    return this.#remove(due, facts)
  }

  async #remove(due: readonly Member[], { record }: ClusterFacts): Promise<string[]> {
    const why: string[] = []
    for (const { id, name, group } of due.map(({ machine }) => machine)) {
      if (group === undefined) continue
      // The size of the group must be stored before a deletion lowers it.
      if (record.value.groups?.[group.id] === undefined) {
        await adjustGroup(this.#step, group.id, [], 0)
        return [`noderoll stores the size of ${group.id}`]
      }
      if (await removeIfUseless(this.#step, group.id, id)) why.push(`noderoll replaces ${name}, which runs no node`)
      this.#tried.add(id)
    }
    return why
  }
}
