import { attemptAnnotation, MARK_KEYS } from '../../core/marks/marks.ts'
import type { Member } from '../../core/model/member.ts'
import { faultsOf, isLoss } from '../../core/offer/faults.ts'
import { withoutLosses } from '../../core/offer/losses.ts'
import { inParallel } from '../../ports/in-parallel.ts'
import { changeNode } from '../node/change-node.ts'
import type { Step } from '../run/define-step.ts'
import { type Diminished, lossesSinceMark } from '../workloads/read-losses.ts'
import { READS_AT_ONCE } from '../workloads/workload-reader.ts'

/** Finds the failed nodes that can return to service once a person has accepted their losses. */
export async function diminishedNodes(step: Step, failed: readonly Member[]): Promise<Diminished[]> {
  const found = await inParallel(failed, READS_AT_ONCE, async (member) => {
    const { node, machine } = member
    if (node?.ready !== 'ready' || node.marks.failure?.step !== 'verify') return []
    const pods = await step.connections.cluster.podsOn(node.name, step.attempt.signal)
    if (!faultsOf({ node, machine, pods }, { before: node.marks.attempt?.before }).every(isLoss)) return []
    const losses = await lossesSinceMark(step, node, machine)
    // Pods would write into the empty folder of a missing disk. So the rollout goes on without that node.
    return losses.length === 0 || losses.some(({ kind }) => kind === 'mount') ? [] : [{ member, node, losses }]
  })
  return found.flat()
}

/** Removes the losses from the stored offer of a node. The next rollout verifies the node, and uncordons it. */
export async function forgetLosses(step: Step, { node, losses }: Diminished): Promise<void> {
  await changeNode(step, node.name, ({ marks: { attempt } }) => {
    if (attempt?.before === undefined || attempt.token !== node.marks.attempt?.token) return {}
    const mark = attemptAnnotation({ ...attempt, before: withoutLosses(attempt.before, losses) })
    return { change: { annotations: { [MARK_KEYS.attempt]: mark } } }
  })
}
