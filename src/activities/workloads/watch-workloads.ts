import { Context } from '@temporalio/activity'
import { CancelledFailure } from '@temporalio/common'
import { watchQuery } from '../../api/messages.ts'
import type { Watched, WatchJob, WatchView } from '../../api/workloads.ts'
import { workingAtBaseline } from '../../core/drain/last-pod.ts'
import type { Baseline } from '../../core/model/baseline.ts'
import { union } from '../../core/model/change.ts'
import { isMarked } from '../../core/model/marks.ts'
import type { PodRecord } from '../../core/model/pods.ts'
import type { WorkloadId } from '../../core/model/workload-state.ts'
import { bounded, sayReasons } from '../../core/text/lists.ts'
import type { Judged } from '../../core/workloads/judgement.ts'
import { hasLasted, isAvailable, outagePatience, type Timing, timingOf } from '../../core/workloads/pod-health.ts'
import {
  hasNoExcuse,
  isAlarming,
  isOverdue,
  lackingPods,
  type Standing,
  standingOf,
  type WatchRecord,
} from '../../core/workloads/watch.ts'
import { isFinished, sayUnready, workloadPolicy } from '../../core/workloads/workload.ts'
import type { Deadline } from '../../ports/deadline.ts'
import { PortError } from '../../ports/errors.ts'
import { inParallel } from '../../ports/in-parallel.ts'
import { defineStep, type Step } from '../run/define-step.ts'
import type { Seen } from '../run/wait.ts'
import { type ChangedFacts, readChanged, surveyChange } from './changed-facts.ts'
import { startFaultOf } from './read-fates.ts'
import { readOwnChanges } from './read-outages.ts'
import type { Survey } from './survey.ts'
import { waitForPods } from './wait-for-pods.ts'
import { stopFor } from './watch-stop.ts'
import { READS_AT_ONCE } from './workload-reader.ts'

/** While a workload is in trouble, each look costs requests. This is a share of the time of a proof. */
const JUDGE_AGAIN = 1 / 6
/** The record is part of each heartbeat. */
const MOST_CLOCKS = 500
const STOP_CHECK_MS = 100

/** Runs beside all other steps of every job, until it must stop the job or raise the alarm. */
export const watchWorkloads = defineStep<'watchWorkloads'>(
  { does: 'watch the workloads of', refusedAs: 'WorkloadsUnhealthy' },
  async (job, given) => {
    // A worker that stops lets its steps finish, but this one never would.
    const [{ world, attempt }, stop] = [given, new AbortController()]
    const leave = (): void => {
      if (world.isStopping?.())
        stop.abort(new CancelledFailure('this worker stops, so another one continues the watch'))
    }
    const timer = world.isStopping && setInterval(leave, STOP_CHECK_MS)
    const step = {
      ...given,
      attempt: { ...attempt, signal: AbortSignal.any([attempt.signal, stop.signal]) as Deadline },
    }
    const watch = new Watch(job, step)
    return waitForPods(step, job.spec, () => watch.look()).finally(() => clearInterval(timer))
  },
)

class Watch {
  readonly #job: WatchJob
  readonly #step: Step
  readonly #timing: Timing
  #record: WatchRecord
  #lookedAtSeconds: number
  #baseline: { readonly value: Baseline | null; readonly atMs: number } | undefined
  #facts: { readonly value: ChangedFacts; readonly atMs: number; readonly key: string } | undefined

  constructor(job: WatchJob, step: Step) {
    this.#job = job
    this.#step = step
    this.#timing = timingOf(workloadPolicy(job.spec))
    this.#record = step.attempt.before.watched ?? job.record
    this.#lookedAtSeconds = this.#seconds
  }

  get #seconds(): number {
    return this.#step.attempt.sinceScheduledMs() / 1000
  }

  async look(): Promise<Seen<Watched>> {
    const seconds = this.#seconds - this.#lookedAtSeconds
    if (this.#seconds >= this.#job.forSeconds) return { done: { record: this.#record, down: [] } }
    if (Object.keys(this.#record).length > 0 && seconds < JUDGE_AGAIN * this.#timing.proofSeconds) return { why: [] }
    this.#lookedAtSeconds += seconds
    const found = await this.#judge(seconds).catch((error: unknown) => {
      // The other steps report a cluster that does not respond.
      if (!(error instanceof PortError)) throw error
    })
    return found ? { done: { record: this.#record, ...found } } : { why: [] }
  }

  async #judge(seconds: number): Promise<Omit<Watched, 'record'> | null> {
    const ids = union(Object.keys(this.#record), await this.#suspects())
    const view = ids.length === 0 ? null : await askForView(this.#step)
    const facts = view && (await this.#readFacts(view))
    if (!view || !facts) return null
    const clockOf = (id: WorkloadId): number => this.#record[id]?.hurtSeconds ?? 0
    const survey = await surveyChange(this.#step, facts, {
      ...view,
      spec: { ...this.#job.spec, ...view.spec },
      clockOf,
    })
    const judged = await survey.of(ids)
    const standings = await this.#standings(judged, survey, seconds)
    this.#keep(standings)

    const hopeless = view.mayStop ? await this.#hopeless(standings, survey, facts) : []
    if (hopeless.length > 0) return { down: [], broken: await stopFor(hopeless, survey, facts) }
    const { reported, quietSeconds } = this.#job
    const down = standings.filter((one) => isAlarming(one) && reported?.includes(one.judged.id) === false)
    return down.length > 0 && this.#seconds >= quietSeconds ? { down: bounded(down.map(asAlarm)) } : null
  }

  /** Returns the workloads with lasting new trouble. In a good job, and for old damage, this costs almost no request. */
  async #suspects(): Promise<WorkloadId[]> {
    const [{ cluster }, { signal }, timing] = [this.#step.connections, this.#step.attempt, this.#timing]
    const pods = await cluster.allPods('recent', signal)
    const fails = (pod: PodRecord): boolean =>
      !isFinished(pod) && !pod.terminating && !isAvailable(pod, timing) && hasLasted(pod, timing)
    const failing = pods.tallies().filter(({ id, isTroubled }) => isTroubled && pods.of(id).some(fails))
    const { spans, nowMs } = pods.outages()
    const down = spans.filter(({ isOpen, fromMs }) => isOpen && nowMs - fromMs >= timing.proofSeconds * 1000)
    if (failing.length + down.length === 0) return []

    if (this.#baseline === undefined || this.#isOld(this.#baseline))
      this.#baseline = { value: (await readOwnChanges(this.#step)).baseline, atMs: Date.now() }
    const away = new Set(
      (await cluster.recentNodes(signal)).flatMap(({ name, marks }) => (isMarked(marks) ? name : [])),
    )
    const counts = (pod: PodRecord): boolean => isAvailable(pod, timing) || (away.has(pod.nodeName ?? '') && fails(pod))
    return union([...failing, ...down].map(({ id }) => id)).filter(
      (id) => pods.of(id).filter(counts).length < workingAtBaseline(id, this.#baseline?.value ?? null),
    )
  }

  /** Returns null until another step has stored what a survey needs, because the watch writes nothing. */
  async #readFacts({ spec, changes, inProgress }: WatchView): Promise<ChangedFacts | null> {
    const key = JSON.stringify([spec, changes.nodes.length, inProgress])
    if (this.#facts?.key !== key || this.#isOld(this.#facts)) {
      const value = await readChanged(this.#step, { ...this.#job.spec, ...spec }, changes, 'recent')
      this.#facts = { value, atMs: Date.now(), key }
    }
    const { baseline, changes: open } = this.#facts.value
    const isUndoUnread = open.some(({ isUndone }) => isUndone) && baseline?.awaitingUndo === undefined
    return baseline === null || isUndoUnread ? null : this.#facts.value
  }

  /** Providers limit the rate of requests. */
  #isOld({ atMs }: { readonly atMs: number }): boolean {
    return Date.now() - atMs > this.#timing.proofSeconds * 1000
  }

  async #standings(judged: readonly Judged[], survey: Survey, seconds: number): Promise<Standing[]> {
    const isStuck = (pod: PodRecord): boolean =>
      !pod.hasStarted && !pod.hasFailed && pod.nodeName !== null && hasLasted(pod, this.#timing)
    const stuck = judged.flatMap((one) => lackingPods(one).find(isStuck) ?? [])
    const faults = await inParallel(
      stuck,
      READS_AT_ONCE,
      async (pod) => [pod.uid, await startFaultOf(pod, survey)] as const,
    )
    const look = { pods: survey.pods, seconds, startFaults: new Map(faults) }
    return judged.flatMap((one) => standingOf(one, this.#record[one.id], look) ?? [])
  }

  #keep(standings: readonly Standing[]): void {
    const longest = standings.toSorted((a, b) => b.hurtSeconds - a.hurtSeconds).slice(0, MOST_CLOCKS)
    this.#record = Object.fromEntries(
      longest.map(({ judged, hurtSeconds, downSeconds }) => [judged.id, { hurtSeconds, downSeconds }]),
    )
    this.#step.attempt.note({ watched: this.#record })
  }

  async #hopeless(standings: readonly Standing[], survey: Survey, facts: ChangedFacts): Promise<Standing[]> {
    // An early stop serves the way back.
    const patience = workloadPolicy(this.#job.spec).moveBack === false ? Infinity : outagePatience(this.#timing)
    const overdue = standings.filter((one) => isOverdue(one, patience))
    if (overdue.length === 0) return []
    const all = await this.#standings(await survey.withTroubled(Object.keys(this.#record)), survey, 0)
    const disturbed = facts.changes.flatMap(({ workloads }) => workloads.map(({ id }) => id))
    return overdue.filter((one) => hasNoExcuse(one, all, disturbed, survey.pods))
  }
}

/** Returns null if the workflow does not answer. The next look asks again. */
function askForView({ attempt }: Step): Promise<WatchView | null> {
  const { client, info } = Context.current()
  const workflow = client.workflow.getHandle(info.workflowExecution?.workflowId ?? '', attempt.runId)
  return client.withAbortSignal(attempt.signal, () => workflow.query(watchQuery)).catch(() => null)
}

function asAlarm({ judged, faulty }: Standing): Watched['down'][number] {
  const pods = faulty.length > 0 ? faulty : lackingPods(judged)
  return { id: judged.id, why: `${judged.id} has no working pod: ${sayReasons(pods.map(sayUnready), 1) || judged.why}` }
}
