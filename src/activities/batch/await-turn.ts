import type { Turn, TurnJob } from '../../api/turns.js'
import { isOwn } from '../../core/change/events.js'
import { batchNodeName } from '../../core/choice/batch.js'
import type { NodePods } from '../../core/drain/disruption-budgets.js'
import { whoseTurn } from '../../core/drain/turns.js'
import { sayFinding } from '../../core/findings/finding.js'
import { baselinesInForce } from '../../core/workloads/baselines.js'
import type { Disturbed } from '../../core/workloads/ledger.js'
import { isDaemonSet } from '../../core/workloads/workload.js'
import { inParallel } from '../../ports/in-parallel.js'
import { defineStep, type Step } from '../run/define-step.js'
import { pause } from '../run/wait.js'
import { workloadCheck } from '../workloads/workload-check.js'
import { MOST_COUNTED_PODS, READS_AT_ONCE, WorkloadReader } from '../workloads/workload-reader.js'
import { budgetReader, podsOf } from './budgets.js'

const CHECKS_PER_STEP = 20
/** A check reads the pods of all waiting nodes. So the pause after it is at least this many times as long. */
const REST_PER_CHECK = 3
/** If status and pods differ for so long, the cause is not a delay. */
const MOST_LAGGING_CHECKS = 20

/** Applies the checks of the choice to nodes whose spares are ready. Reads no machines, because providers limit that. */
export const awaitTurn = defineStep<'awaitTurn'>(
  { does: 'choose the next drain of', refusedAs: 'PreflightFailed' },
  async (job, step) => {
    const { attempt } = step
    const limitMs = job.limitSeconds * 1000
    const baselines = await readBaselines(job, step)
    let laggingChecks = 0
    for (;;) {
      attempt.signal.throwIfAborted()
      const beganAt = performance.now()
      const turn = await look(job, step, baselines)
      if (turn.granted.length === 0) {
        if (attempt.sinceScheduledMs() >= limitMs) return turn
      } else if (laggingChecks++ === MOST_LAGGING_CHECKS || !(await statusLags(job, step, turn))) return turn
      await pause(Math.max(limitMs / CHECKS_PER_STEP, REST_PER_CHECK * (performance.now() - beganAt)), attempt.signal)
    }
  },
)

async function look(job: TurnJob, step: Step, baselines: readonly Disturbed[]): Promise<Turn> {
  const { spec, waiting, ahead, disturbance } = job
  const readBudgets = budgetReader(step)
  const namesAhead = ahead.flatMap(({ node }) => node ?? [])
  const occupied = disturbance?.occupied.filter((name) => namesAhead.includes(name)) ?? namesAhead
  const workloads =
    disturbance && (await workloadCheck(step, spec, { ...disturbance, occupied }, ahead, readBudgets, baselines))
  const spared = (await workloads?.admit(waiting)) ?? waiting
  const budgets = spared.nodes.length > 0 && spared.nodes.length + ahead.length > 1 ? await readBudgets() : []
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

/** Right after an eviction, the status of a workload still counts the evicted pod. A turn must not rest on that. */
async function statusLags({ spec, disturbance }: TurnJob, step: Step, turn: Turn): Promise<boolean> {
  const seen = new Map(Object.values(turn.workloads?.byNode ?? {}).flatMap((all) => all.map((one) => [one.id, one])))
  const disturbed = [...seen.values()].filter(
    ({ id, wanted }) => disturbance?.inProgress[id] && !isDaemonSet(id) && wanted <= MOST_COUNTED_PODS,
  )
  const reader = new WorkloadReader(step, spec)
  const lags = await inParallel(disturbed, READS_AT_ONCE, async ({ id, ready }) => {
    const workload = await reader.workload(id)
    return workload !== null && (await reader.withPods(id, workload)).now.ready < ready
  })
  return lags.includes(true)
}

/** While a rollout settles a change, only the choice of the nodes knows which baselines count. */
async function readBaselines({ spec, disturbance }: TurnJob, { connections, attempt }: Step): Promise<Disturbed[]> {
  if (disturbance === undefined || spec.settles) return []
  const { changes = [], rollout } = (await connections.records.read(attempt.signal)).value
  const own = changes.filter((change) => isOwn(change, rollout ?? ''))
  return baselinesInForce(own, [], spec)
}
