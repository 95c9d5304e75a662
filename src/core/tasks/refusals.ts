import { waysToAccept } from '../change/ways-on.ts'
import { byCause } from '../findings/by-cause.ts'
import { type Cause, type Finding, refusal, withRemedies } from '../findings/finding.ts'
import type { Remedy } from '../findings/remedy.ts'
import type { GoalFacts } from '../goals/goal.ts'
import type { Change } from '../model/change.ts'
import { type Member, nameOf } from '../model/member.ts'
import { isIncluded, isRolled, type JobSpec } from '../model/spec.ts'
import type { Task } from '../model/task.ts'
import { isHalfChanged } from '../model/task-progress.ts'
import { bounded, sayNames } from '../text/lists.ts'
import { upgradeProblems } from './versions.ts'

const SKIP = 'or skip the node with --skip-node (skipNodes)'

/** Returns why noderoll cannot run the task on the selected hosts. */
export function hostRefusals(facts: GoalFacts, { only }: JobSpec, task: Task): Finding[] {
  const found = facts.members
    .filter((member) => isIncluded(only, member))
    .flatMap((member) => {
      const why = whyNoTask(member, facts)
      return why === null ? [] : [{ name: member.machine.name, ...why }]
    })
  if (task.kubernetesVersion !== null && facts.task !== undefined)
    for (const { name, why } of upgradeProblems(facts, only, facts.task.apiServers, task.kubernetesVersion))
      found.push({ name, reason: why, remedy: null })
  return byCause(found).map(({ names, reason, remedy, passesAfter }) => ({
    ...refusal('cannotRunTask', names, `task ${task.name} on ${names}: ${reason}`, remedy),
    passesAfter,
  }))
}

function whyNoTask({ machine, node, reach }: Member, facts: GoalFacts): (Cause & Pick<Finding, 'passesAfter'>) | null {
  const { host, whyUnknown = 'it reports no boot id' } = machine
  if (host === undefined)
    return { reason: 'this provider cannot run programs on its machines', remedy: 'use the provider ssh' }
  if (host.isUnconfirmed || node?.marks.acting?.act === 'update')
    return { reason: 'an earlier rollout left a change unfinished', remedy: `finish that rollout first, ${SKIP}` }
  // The general check of hosts leaves out those that a change has touched. But no check can run on them either.
  if (host.bootId === undefined && (reach || node?.marks.acting))
    return { reason: `could not read the host (${whyUnknown})`, remedy: `fix the host, ${SKIP}`, passesAfter: 'boot' }
  const answer = facts.task?.answers.get(machine.name)
  if (answer?.isBusy) return { reason: answer.why, remedy: null, passesAfter: 'task' }
  return answer?.kind === 'refused' || answer?.kind === 'unknown' ? { reason: answer.why, remedy: null } : null
}

/**
 * Refuses each rollout that would go past a failed or unfinished task. It would return a half-changed node to service,
 * or bring the task to a further host.
 */
export function* openTaskRefusals(
  { changes, otherChanges = [], members, record }: GoalFacts,
  spec: JobSpec,
): Iterable<Finding> {
  if (spec.rollout === false || spec.job?.hasBegun) return
  for (const change of [...changes, ...otherChanges].filter(({ kind }) => kind === 'task')) {
    const { failure, pool, sources } = change
    const isSameTask = sources.task === spec.job?.task?.name
    // A job for named nodes must only keep away from the unfinished hosts of another task.
    const isBeside = otherChanges.includes(change)
    const isInTheWay = (member: Member): boolean =>
      isBeside ? isIncluded(spec.only, member) : !(isSameTask && isIncluded(spec.only, member))
    const leftOut = members.filter((member) => isUnfinished(change, member) && isInTheWay(member))
    const isIgnored = failure !== null && !isBeside && !(isSameTask && isRolled(spec.only, pool))
    if (leftOut.length === 0 && !isIgnored) continue
    const where = leftOut.length === 0 ? `pool ${pool}` : sayNames(leftOut.map(nameOf))
    const state = failure === null ? 'is not finished' : `has failed (id ${failure.id})`
    const fix = isSameTask ? `include ${where} in this rollout` : 'run that task again first'
    const skip: Remedy = {
      kind: 'skip',
      text: `skip ${where} with --skip-node, and accept the failure that follows`,
      spec: { skipNodes: bounded(leftOut.map(nameOf)) },
    }
    yield withRemedies(refusal('taskUnfinished', pool, `task ${sources.task} ${state} on ${where}`), [
      { kind: failure === null ? 'retry' : 'repair', text: fix },
      ...(failure === null && !isBeside ? [skip] : waysToAccept(change, record.value.cluster)),
    ])
  }
}

function isUnfinished(change: Change, { machine, whySkipped, isAccepted }: Member): boolean {
  return !isAccepted && isHalfChanged(change, machine.id) && (change.failure !== null || whySkipped === undefined)
}
