import type { Turn, TurnJob } from '../../api/turns.ts'
import type { NodePods } from '../../core/drain/disruption-budgets.ts'
import { whoseTurn } from '../../core/drain/turns.ts'
import { sayFinding } from '../../core/findings/finding.ts'
import { batchNodeName } from '../../core/model/batch.ts'
import { defineStep, type Step } from '../run/define-step.ts'
import { pause } from '../run/wait.ts'
import { type ChangedFacts, readChanged } from '../workloads/changed-facts.ts'
import { workloadCheck } from '../workloads/workload-check.ts'
import { WorkloadReader } from '../workloads/workload-reader.ts'
import { budgetsOn, podsOf } from './budgets.ts'

const CHECKS_PER_STEP = 20
/** A check reads the pods of all waiting nodes. So the pause after it is at least this many times as long. */
const REST_PER_CHECK = 3

/** Applies the checks of the choice to nodes whose spares are ready. */
export const awaitTurn = defineStep<'awaitTurn'>(
  { does: 'choose the next drain of', refusedAs: 'PreflightFailed' },
  async (job, step) => {
    const { attempt } = step
    const limitMs = job.limitSeconds * 1000
    const facts = await readChanged(step, job.spec, { nodes: [] }, 'recent')
    for (;;) {
      attempt.signal.throwIfAborted()
      const beganAt = performance.now()
      const turn = await look(job, step, facts)
      if (turn.granted.length > 0 || attempt.sinceScheduledMs() >= limitMs) return turn
      await pause(Math.max(limitMs / CHECKS_PER_STEP, REST_PER_CHECK * (performance.now() - beganAt)), attempt.signal)
    }
  },
)

async function look(job: TurnJob, step: Step, facts: ChangedFacts): Promise<Turn> {
  const { spec, waiting, ahead, disturbance } = job
  const reader = new WorkloadReader(step, 'recent')
  const namesAhead = ahead.flatMap(({ node }) => node ?? [])
  const occupied = disturbance?.occupied.filter((name) => namesAhead.includes(name)) ?? namesAhead
  const workloads = disturbance && (await workloadCheck(step, spec, { ...disturbance, occupied }, ahead, reader, facts))
  const spared = (await workloads?.admit(waiting)) ?? waiting
  const budgets =
    spared.nodes.length > 0 && spared.nodes.length + ahead.length > 1
      ? await budgetsOn(step, reader, spared.nodes.map(batchNodeName))
      : []
  const read = (names: readonly string[]): Promise<NodePods[]> => podsOf(step, budgets.length === 0 ? [] : names)
  const [own, others] = await Promise.all([read(spared.nodes.map(batchNodeName)), read(occupied)])
  const { batch, notes } = whoseTurn(spared, own, budgets, others, ahead.length === 0)
  const why = waiting.nodes
    .filter((node) => !batch.nodes.includes(node))
    .map(batchNodeName)
    .map((name) => {
      const ofBudgets = notes.filter(({ subject }) => subject === name).map(sayFinding)
      return [name, ofBudgets.length > 0 ? ofBudgets : (workloads?.notes() ?? [])] as const
    })
  const news = await workloads?.news(batch.nodes)
  const granted = batch.nodes.map(({ machineId }) => machineId)
  return { granted, why: Object.fromEntries(why), ...(news && { workloads: news }) }
}
