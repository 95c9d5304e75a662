import type { Recovery, RecoveryJob } from '../../api/workloads.js'
import { mayLackOthers } from '../../core/drain/evicted.js'
import { nameOf } from '../../core/model/member.js'
import { bounded } from '../../core/progress.js'
import { withFirstBaselines } from '../../core/workloads/baselines.js'
import { brokenNodes, type ChangedNode } from '../../core/workloads/changed-nodes.js'
import { cordonsThatHideFailure } from '../../core/workloads/hidden-failure.js'
import type { Disturbed, WorkloadState } from '../../core/workloads/ledger.js'
import { judgeWorkload, provesNode, type Verdict } from '../../core/workloads/verdict.js'
import type { WorkloadId } from '../../core/workloads/workload.js'
import {
  APPS_KINDS,
  availableReplicas,
  isDaemonSet,
  lostPods,
  partsOf,
  sayReplicas,
  sayUnavailable,
  workloadPolicy,
} from '../../core/workloads/workload.js'
import { inParallel } from '../../ports/in-parallel.js'
import { defineStep, type Step } from '../run/define-step.js'
import { type Seen, waitFor } from '../run/wait.js'
import { lookBeforeDeletion, OPERATOR_SECONDS } from './before-deletion.js'
import { sayBroken, stillFailed } from './broken-recovery.js'
import { type ChangedFacts, circumstancesOf, lostOffers, readChanged } from './changed-facts.js'
import { unfitNodes } from './unfit-nodes.js'
import { READS_AT_ONCE, WorkloadReader } from './workload-reader.js'

/** For larger workloads, noderoll polls only the status. It lists their pods at the time limit. */
const MOST_POLLED_PODS = 500
/** noderoll looks for a new pod on this many of the latest changed nodes. */
const MOST_PROOF_NODES = 5

/** Waits until disturbed workloads have recovered. At the time limit, returns what is broken, and why. */
export const awaitWorkloads = defineStep<'awaitWorkloads'>(
  { does: 'check the workloads of', refusedAs: 'WorkloadsUnhealthy' },
  (job, step) => {
    const wait: Wait = { left: job.workloads, warnings: new Set(), excused: new Map(), facts: null }
    return waitFor(step.attempt, { limit: null, leastSeconds: 0, look: () => look(job, step, wait) })
  },
)

/** What one check passes on to the next. */
interface Wait {
  left: readonly Disturbed[]
  readonly warnings: Set<string>
  readonly excused: Map<WorkloadId, WorkloadState>
  facts: ChangedFacts | null
  /** Set if a workload has no Ready pod until a node in progress is back. */
  hasOutage?: true
}

async function look(job: RecoveryJob, step: Step, wait: Wait): Promise<Seen<Recovery>> {
  const { spec, occasion } = job
  if (occasion.kind === 'beforeDeletion') return lookBeforeDeletion(job, occasion, step)
  const { timeoutSeconds } = workloadPolicy(spec)
  const isLate = step.attempt.sinceScheduledMs() >= timeoutSeconds * 1000
  const isEnd = occasion.kind === 'atEnd'
  // Do not read the machines for each check, because providers limit the rate of requests.
  const isFirst = wait.facts === null
  if (wait.facts === null || isLate || (isEnd && wait.left.length === 0))
    wait.facts = await readChanged(step, spec, job.changes, 'recent')
  const { changed, waiting, baselines } = wait.facts
  const hidden = isEnd ? cordonsThatHideFailure(wait.facts.changes, changed) : []
  if (hidden.length > 0) return { done: stillFailed(hidden) }
  const isCurrent = isLate || isFirst || wait.left.length === 0
  if (isFirst && isEnd) wait.left = withFirstBaselines(baselines, job.workloads)
  const reader = new WorkloadReader(step, spec)
  // The machines of an earlier attempt must not block their own repair.
  const inProgress = [...job.inProgress, ...(spec.settles && !isEnd ? waiting.map(nameOf) : [])]
  const unrecovered = new Set(job.workloads.flatMap(({ id, hadRecovered }) => (hadRecovered ? [] : id)))
  const around = { ...circumstancesOf(wait.facts, spec, reader.nowMs, inProgress), unrecovered }
  const judged = await inParallel(wait.left, READS_AT_ONCE, async (one) => ({ one, ...(await judge(one)) }))
  const pool = occasion.kind === 'beforeChange' ? occasion.pool : null
  const hasRunPods = pool !== null && (await runsNewPod(pool, changed))
  const isProven = hasRunPods && !wait.facts.changes.some((change) => change.pool === pool && change.hasHarmed)
  // A slow start speeds up after this answer, so one good pod must not hide the others.
  if (isProven && !spec.slowStart) return { done: { kind: 'proven', warnings: [] } }
  const foreign = judged.filter((found) => found.kind === 'foreign' || found.kind === 'deploying')
  const harmed = judged.filter((found) => found.kind === 'harmed')
  const awaited = isLate ? [] : foreign.filter((found) => mayHeal(found, found.one.id, occasion))
  for (const { one, why, state } of foreign.filter((found) => !awaited.includes(found))) {
    wait.warnings.add(why)
    // A drained node has taken pods too, so this state would excuse too much.
    if (occasion.kind !== 'beforeChange') wait.excused.set(one.id, state)
  }
  for (const warning of reader.warnings) wait.warnings.add(warning)
  // A longer wait would prolong the outage. The checks before the next node still find a broken pod.
  if (occasion.kind === 'beforeChange' && wait.hasOutage && harmed.every(({ pods }) => mayLackOthers(pods)))
    return { done: { kind: 'recovered', warnings: bounded([...wait.warnings]) } }
  const lagging = [...harmed, ...awaited]
  wait.left = lagging.map(({ one }) => one)
  const lost = isEnd ? await lostOffers(reader, spec, wait.facts) : []
  const why = [
    ...(isEnd
      ? brokenNodes([...changed.map(({ member }) => member), ...waiting.filter(({ reach }) => reach === 'touched')])
      : []),
    ...[...lost, ...lagging].map((found) => found.why),
  ]
  if (why.length === 0)
    return isEnd && !isCurrent
      ? { why, atOnce: true }
      : {
          done: {
            kind: isProven ? 'proven' : 'recovered',
            hasRunPods,
            warnings: bounded([...wait.warnings]),
            excused: [...wait.excused.keys()],
            states: Object.fromEntries(wait.excused),
          },
        }
  if (!isLate) return { why }
  const unfit = await unfitNodes(
    harmed.flatMap(({ pods }) => pods),
    changed,
    reader,
    around,
  )
  return { done: { kind: 'broken', ...sayBroken(harmed.length > 0, timeoutSeconds, why), unfit } }

  async function judge(one: Disturbed): Promise<Verdict> {
    const workload = await reader.workload(one.id)
    const existing = workload?.wanted ?? 0
    // Only its existing pods show how many an operator wants.
    if (isEnd && !APPS_KINDS.includes(partsOf(one.id).kind) && existing < one.ready && reader.canCheck(one.id)) {
      const why = `${one.id} has ${existing} of its ${one.ready} earlier pods; check that its operator wants no more`
      if (!isLate && step.attempt.sinceScheduledMs() < OPERATOR_SECONDS * 1000) return { kind: 'harmed', why, pods: [] }
      wait.warnings.add(why)
    }
    if (workload === null) return { kind: 'recovered' }
    const isSmall = workload.wanted <= MOST_POLLED_PODS
    const isWhole = lostPods(one, workload) === 0
    // Only the next node waits for `minReadySeconds`. A Ready pod is no harm, so the time limit does not fail it.
    if (isWhole && occasion.kind === 'beforeNode' && !isLate && lostPods(one, availableReplicas(workload)) > 0)
      return { kind: 'harmed', why: `${sayUnavailable(one.id, workload)} (minReadySeconds)`, pods: [] }
    // Right after a drain, the status can still count the evicted pods.
    if (isWhole && !(isSmall && occasion.kind === 'beforeChange')) return { kind: 'recovered' }
    if (!isSmall && !isLate) return { kind: 'harmed', why: sayReplicas(one.id, workload), pods: [] }
    const { now, unready } = await reader.withPods(one.id, workload)
    // The next choice reads the status. If that still lagged behind, the lower count would become the new normal.
    if (!isWhole && !isLate && lostPods(one, now) === 0)
      return { kind: 'harmed', why: sayReplicas(one.id, workload), pods: [] }
    const verdict = judgeWorkload(one, now, unready, around)
    if (verdict.kind === 'needsNode' && now.ready === 0) wait.hasOutage = true
    return verdict
  }

  async function runsNewPod(pool: string, changed: readonly ChangedNode[]): Promise<boolean> {
    const latest = changed.filter(({ member }) => member.pool === pool).slice(-MOST_PROOF_NODES)
    const pods = await Promise.all(latest.map(({ member }) => reader.podsOn(nameOf(member))))
    return pods.flat().some((pod) => provesNode(pod, around))
  }
}

/** Before noderoll takes more pods from a workload, it gives the harm of others time to heal, but only once. */
function mayHeal(verdict: Verdict, id: WorkloadId, { kind }: RecoveryJob['occasion']): boolean {
  if (verdict.kind !== 'foreign') return kind !== 'beforeChange'
  return kind === 'beforeNode' && !verdict.isKnown && !isDaemonSet(id)
}
