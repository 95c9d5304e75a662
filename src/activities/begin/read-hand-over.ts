import { isOwn } from '../../core/change/events.ts'
import { inheritanceOf } from '../../core/change/inheritance.ts'
import { withStoredChanges, withTodaysBaselines } from '../../core/change/migration.ts'
import { inheritedRules } from '../../core/change/rules.ts'
import { begunJob } from '../../core/goals/selection.ts'
import { isInProgress } from '../../core/marks/acting.ts'
import { isSameRollout } from '../../core/model/holder.ts'
import type { Job } from '../../core/model/spec.ts'
import { commandOf } from '../../core/remedies/again.ts'
import { readFacts } from '../cluster/facts.ts'
import { defineStep } from '../run/define-step.ts'
import { updateRecord } from '../run/update-record.ts'

/** Reads from the cluster how far a rollout of an older generation has come. It stores no setting. */
export const readHandOver = defineStep<'readHandOver'>(
  { does: 'take over the rollout of', refusedAs: 'PreflightFailed' },
  async ({ spec: asked, command }, step) => {
    const { connections, attempt, holder } = step
    const { rollout, lastChange } = (await connections.records.read(attempt.signal)).value
    const lease = (await connections.records.lease(attempt.signal)).value
    if (!isSameRollout(lease.holder, holder) || !isSameRollout(rollout, holder)) return null

    // After a failed soak, the rollout may have begun to undo its own change.
    const isUndoing = lastChange?.isUndone === true && isSameRollout(lastChange.rollout, holder)
    const { limit: _, ...wanted }: Job = isUndoing ? { undo: 'own' } : (asked.job ?? {})
    const job = begunJob(wanted, { members: [], outsiders: [] }, asked.only)
    const spec = { ...asked, job }
    const facts = await readFacts({ ...step, spec }, spec.pools, 'now', 'now', 'marked')

    const same = isUndoing ? undefined : (command ?? commandOf(asked, step.world.ownLock ? process.cwd() : null))
    const changes = [...facts.hiddenChanges, ...facts.changes].map((change) =>
      isOwn(change, holder) ? { ...change, again: change.again ?? same?.slice(1) } : change,
    )
    await updateRecord(step, (record) =>
      withStoredChanges(withTodaysBaselines(record, facts.nodes), changes, facts.machines),
    )

    const own = changes.filter((change) => isOwn(change, holder))
    const steering = inheritedRules(own, spec)
    return {
      spec: { job, ...(steering && { steering }) },
      inheritance: inheritanceOf(own, facts.members),
      inProgress: facts.members.filter(({ node }) => isInProgress(node, holder)).map(({ machine }) => machine.id),
    }
  },
)
