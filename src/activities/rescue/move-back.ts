import type { RescueJob } from '../../api/workloads.js'
import { isOwn } from '../../core/change/events.js'
import type { NotedPod } from '../../core/model/applications.js'
import { type Change, type ChangeFailure, failureIdOf, union } from '../../core/model/change.js'
import { nameOf } from '../../core/model/member.js'
import type { PodRecord } from '../../core/model/pods.js'
import type { WorkloadId } from '../../core/model/workload-state.js'
import { failingOnChanged, isUndecided, mayEvict } from '../../core/rescue/failing-pods.js'
import { notedIn, noteOf, withNotes } from '../../core/rescue/noted-pods.js'
import { bounded, sayNames } from '../../core/text/lists.js'
import type { Judged } from '../../core/workloads/judgement.js'
import { isCreatedSince, isLooping, isServing } from '../../core/workloads/pod-health.js'
import { isOnChanged, type Surroundings } from '../../core/workloads/surroundings.js'
import { byWorkload, isFinished, workloadPolicy } from '../../core/workloads/workload.js'
import { inParallel } from '../../ports/in-parallel.js'
import { defineStep, type LeaseStep } from '../run/define-step.js'
import { updateRecord } from '../run/update-record.js'
import type { Seen } from '../run/wait.js'
import { type ChangedFacts, readChanged, surveyChange } from '../workloads/changed-facts.js'
import { readMovable } from '../workloads/read-movable.js'
import type { Survey } from '../workloads/survey.js'
import { waitForPods } from '../workloads/wait-for-pods.js'
import { READS_AT_ONCE } from '../workloads/workload-reader.js'
import { PodMover } from './pod-mover.js'

/** Evicts each pod that fails on a changed node once, and waits until its successor runs (docs/adr/0051). */
export const moveBack = defineStep<'moveBack', 'needsLease'>(
  { does: 'move the failing pods of', refusedAs: 'WorkloadsUnhealthy' },
  async (job, step) => {
    await step.mustHoldLease()
    const facts = await readChanged(step, job.spec, job.changes, 'now')
    const failure = facts.changes.find((one) => one.failure?.id === failureIdOf(job.rollout))?.failure
    if (!failure || !facts.areChecked || facts.changed.length === 0) return { warnings: [] }
    const move = new Move(job, step, facts, failure)
    await waitForPods(step, job.spec, () => move.advance())
    return { warnings: bounded(move.mover.warnings) }
  },
)

class Move {
  readonly mover: PodMover
  readonly #job: RescueJob
  readonly #step: LeaseStep
  readonly #facts: ChangedFacts
  readonly #failure: ChangeFailure
  /** By UID. A new attempt begins with what the last one has stored. */
  readonly #noted: Map<string, NotedPod>
  readonly #evicted = new Set<string>()
  /** Until then, the step waits for a pod that is refused, or that its controller has not created yet. */
  #patientUntilMs = 0

  constructor(job: RescueJob, step: LeaseStep, facts: ChangedFacts, failure: ChangeFailure) {
    this.mover = new PodMover(step, job.spec.drain)
    this.#job = job
    this.#step = step
    this.#facts = facts
    this.#failure = failure
    this.#noted = new Map(notedIn(facts.changes).map((one) => [one.uid, one]))
  }

  async advance(): Promise<Seen<null>> {
    const [{ spec, workloads: open }, step] = [this.#job, this.#step]
    const survey = await surveyChange(step, this.#facts, { spec, open, inProgress: [], isEnd: true })
    const { around } = survey
    const judged = await survey.withTroubled(this.#movedWorkloads())
    const failing = judged.flatMap((one) => failingOnChanged(one, spec.drain))
    const isOn = workloadPolicy(spec).moveBack !== false
    const movable = isOn
      ? await readMovable(
          failing.filter((pod) => this.#mayMove(pod, around)),
          survey,
        )
      : []
    // A pod that is Ready between its crashes goes at the next one, so that no working pod is lost.
    const due = movable.filter((pod) => !isServing(pod))

    const hasNews = await this.#note(failing, due)
    if (due.length > 0) await this.mover.avoid([...around.changed.keys()])
    await inParallel(due, READS_AT_ONCE, async (pod) => (await this.mover.evict(pod)) && this.#evicted.add(pod.uid))
    await this.mover.removeStopped(judged)
    if (hasNews || this.#patientUntilMs === 0) this.#patientUntilMs = Date.now() + around.proofSeconds * 1000

    const hasTime = step.attempt.sinceScheduledMs() < around.timeoutSeconds * 1000
    const awaited = isOn && hasTime ? await this.#awaited(judged, survey) : []
    if (awaited.length === 0) return { done: null }
    return { why: [`the rollout has failed, and ${sayNames(awaited)} must run on unchanged nodes again`] }
  }

  /** A successor that has returned to a changed node stays there. */
  #mayMove(pod: PodRecord, around: Surroundings): boolean {
    const isSuccessor = isCreatedSince(pod, Date.parse(this.#failure.at), around.nowMs)
    return !isSuccessor && !this.#evicted.has(pod.uid) && mayEvict(pod, this.#job.spec.drain)
  }

  #movedWorkloads(): WorkloadId[] {
    return union([...this.#noted.values()].flatMap((one) => (one.movedAfter === this.#failure.id ? one.workload : [])))
  }

  async #awaited(judged: readonly Judged[], survey: Survey): Promise<WorkloadId[]> {
    const [{ around }, moved] = [survey, this.#movedWorkloads()]
    const mayStillFail = (pod: PodRecord): boolean =>
      isOnChanged(pod, around) && this.#mayMove(pod, around) && isUndecided(pod, around)
    const mayFollow = judged.flatMap(({ id, past, pods }) =>
      past.hasFailed || moved.includes(id) ? pods.filter(mayStillFail) : [],
    )
    const isArriving = (pod: PodRecord): boolean =>
      !(isOnChanged(pod, around) && isLooping(pod, around)) && isUndecided(pod, around)
    const isLeaving = (pod: PodRecord): boolean => this.#evicted.has(pod.uid) && !pod.terminating && !isFinished(pod)
    const moving = judged.filter(
      ({ id, pods }) => moved.includes(id) && pods.some((pod) => isArriving(pod) || isLeaving(pod)),
    )
    if (moving.length > 0) this.#patientUntilMs = Date.now() + around.proofSeconds * 1000
    // The clients of a moved server need a moment, too.
    const isPatient = moved.length > 0 && Date.now() < this.#patientUntilMs
    const lacking = judged.filter(
      ({ id, verdict }) => verdict === 'harmed' || (moved.includes(id) && verdict !== 'whole'),
    )
    const ids = [...moving, ...(isPatient ? lacking : [])].map(({ id }) => id)
    return union(ids, [...byWorkload(await readMovable(mayFollow, survey)).keys()])
  }

  /** Stores the evidence before an eviction removes it. Returns true if there was any new. */
  async #note(failing: readonly PodRecord[], due: readonly PodRecord[]): Promise<boolean> {
    const { id } = this.#failure
    const notes = failing.flatMap((pod) => {
      const [known, isDue] = [this.#noted.get(pod.uid), due.some(({ uid }) => uid === pod.uid)]
      return known === undefined || (isDue && known.movedAfter !== id) ? noteOf(pod, isDue ? id : undefined) : []
    })
    notes.push(...this.#job.successors.filter(({ uid }) => !this.#noted.has(uid)))
    if (notes.length === 0) return false
    const pools = new Map(this.#facts.changed.map(({ member }) => [nameOf(member), member.pool]))
    const withOwnNotes = (change: Change): Change => {
      const own = notes.filter(({ node }) => pools.get(node) === change.pool)
      if (own.length === 0 || !isOwn(change, this.#step.holder)) return change
      const failure = { ...(change.failure ?? this.#failure), pods: withNotes(change.failure?.pods, own) }
      return { ...change, failure }
    }
    await updateRecord(this.#step, (record) => ({ ...record, changes: (record.changes ?? []).map(withOwnNotes) }))
    for (const one of notes) this.#noted.set(one.uid, one)
    return true
  }
}
