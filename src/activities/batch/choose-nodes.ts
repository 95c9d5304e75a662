import type { Choice } from '../../api/workloads.ts'
import { joiningMachines } from '../../core/groups/new-node.ts'
import { sayNodeWaits } from '../../core/monitoring/shared-reasons.ts'
import { bounded } from '../../core/text/lists.ts'
import type { ReadNodes } from '../cluster/facts.ts'
import { hostsConfirm } from '../cluster/host-reads.ts'
import { defineStep, type Step } from '../run/define-step.ts'
import { type Seen, timeLimit, waitFor } from '../run/wait.ts'
import { readOutages } from '../workloads/read-outages.ts'
import { type Decision, decideBatch } from './decide-batch.ts'
import { type ChoiceInput, readForChoice } from './read-for-choice.ts'

/**
 * Chooses the nodes of the next batch. Temporal records each choice, so a replay does not depend on these rules.
 */
export const chooseNodes = defineStep<'chooseNodes', 'needsLease'>(
  { does: 'choose the next nodes of', refusedAs: 'PreflightFailed' },
  (input, step) => {
    const { preflightSeconds } = input.spec.limits
    return waitFor(step.attempt, {
      limit: timeLimit(preflightSeconds, 'preflight.timeout', 'PreflightFailed', 'the cluster was not ready'),
      look: async () => {
        const [seen] = await Promise.all([chooseNow(input, step), step.mustHoldLease()])
        if (!('done' in seen) || input.outages === undefined) return seen
        return { done: { ...seen.done, outages: await readOutages(step, input.outages.cursor) } }
      },
    })
  },
)

/** Reads the cluster and chooses the next nodes. Returns the reasons to wait if noderoll cannot choose yet. */
async function chooseNow(input: ChoiceInput, step: Step): Promise<Seen<Choice>> {
  // Cached nodes are sufficient here, because each later step reads a node again before it changes the node.
  const seen = await look(input, step, 'recent')
  const next = 'done' in seen ? seen.done : null
  // Cached nodes may contain annotations that noderoll has already removed. If old annotations could change the choice,
  // read the nodes from the API server and choose again.
  const mayBeOutdated = next?.kind === 'batch' ? next.batch.recovery : next?.kind === 'full' && next.until === 'allEnd'
  return mayBeOutdated ? look(input, step, 'now') : seen
}

async function look(input: ChoiceInput, step: Step, readNodes: ReadNodes): Promise<Seen<Choice>> {
  const facts = await readForChoice(input, step, readNodes)
  if ('why' in facts) return facts
  const decision = await decideBatch(input, step, facts)
  if (!(await hostsConfirm(step, facts.cluster, decision.next)))
    return { why: ['a host has changed since its last read'], atOnce: true }
  const { record, machines, nodes } = facts.cluster
  return viewOf(decision, joiningMachines(record.value.groups, machines, nodes))
}

/** Returns what the workflow gets: the nodes, the workloads that they disturb, and why other nodes wait. */
async function viewOf({ next, notes, workloads, isHeldBack }: Decision, joining: string[]): Promise<Seen<Choice>> {
  if (next.kind === 'wait') return { why: next.why }
  const { skipped } = next.view
  const waits = [...sayNodeWaits(notes), ...(workloads?.notes() ?? []).map((one) => `more nodes wait for ${one}`)]
  const view = { ...next.view, skipped: bounded(skipped), skippedCount: skipped.length, waits }
  const news = await workloads?.news(next.kind === 'batch' ? next.batch.nodes : [])
  return {
    done: {
      ...next,
      view,
      ...(joining.length > 0 && { joining }),
      ...(news && { workloads: news }),
      ...(isHeldBack && { isHeldBack }),
    },
  }
}
