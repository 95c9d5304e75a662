import type { TrialJob, Tried } from '../../api/workloads.js'
import { isOwn } from '../../core/change/events.js'
import { avoidedAmong } from '../../core/marks/avoid.js'
import type { NodeRecord } from '../../core/model/node.js'
import type { Disturbed, WorkloadId } from '../../core/model/workload-state.js'
import { hasLoopedLong } from '../../core/rescue/crash-loops.js'
import { sharesVolumeWithStaying } from '../../core/rescue/failing-pods.js'
import {
  hasPassedTrial,
  isTrialOwed,
  makeRoomForTrial,
  owedTrials,
  type PodTrial,
  podsOnTrial,
  podsToTry,
  sayTrialNodes,
  startLimitSeconds,
  startThereByHand,
  trialSeconds,
} from '../../core/rescue/trials.js'
import { sayTimeSpan } from '../../core/time/time-span.js'
import { beforeEviction } from '../../core/workloads/allowance.js'
import { type Judged, sayGaps } from '../../core/workloads/judgement.js'
import { isServing } from '../../core/workloads/pod-health.js'
import { roomNow } from '../../core/workloads/pod-lookup.js'
import { mayFit, roomOn } from '../../core/workloads/room.js'
import { skipRemedies } from '../../core/workloads/skip-remedies.js'
import { byWorkload, sayUnready } from '../../core/workloads/workload.js'
import { type VolumeReader, volumeReader } from '../cluster/read-volumes.js'
import { reattachAll } from '../drain/reattach-pods.js'
import { avoidOnlyFor, setAvoided } from '../node/avoid-nodes.js'
import { defineStep, type LeaseStep } from '../run/define-step.js'
import type { Seen } from '../run/wait.js'
import { brokenWorkloads, crashingWorkloads } from '../workloads/broken-recovery.js'
import { type ChangedFacts, readChanged, surveyChange } from '../workloads/changed-facts.js'
import { hopelessAmong, withoutExcuse } from '../workloads/early-stop.js'
import type { Survey } from '../workloads/survey.js'
import { unfitNodes } from '../workloads/unfit-nodes.js'
import { waitForPods } from '../workloads/wait-for-pods.js'
import { PodMover } from './pod-mover.js'
import { startBeside } from './start-beside.js'

interface OpenTrial {
  readonly trial: PodTrial
  readonly judged: Judged
}

/** Lets some of the workloads of an earlier failure run where they have failed. The workflow repeats this step. */
export const tryWorkloads = defineStep<'tryWorkloads', 'needsLease'>(
  { does: 'try the failed workloads of', refusedAs: 'WorkloadsUnhealthy' },
  async (job, step) => {
    const facts = await readChanged(step, job.spec, job.changes, 'now')
    const round = new Round(job, step, facts)
    const tried = await waitForPods(step, job.spec, () => round.advance())
    // The final cleanup names each pod for which this fails.
    await reattachAll(step)
    const { value: record } = await step.connections.records.read(step.attempt.signal)
    const others = record.changes?.filter((change) => !isOwn(change, step.holder)) ?? []
    await avoidOnlyFor(step, others, await step.connections.cluster.nodes(step.attempt.signal))
    return tried
  },
)

class Round {
  readonly #job: TrialJob
  readonly #step: LeaseStep
  readonly #facts: ChangedFacts
  readonly #mover: PodMover
  readonly #volumes: VolumeReader
  /** The workloads as they were before their eviction, and the evicted pod of each. */
  readonly #evicted = new Map<WorkloadId, Disturbed & { readonly uid: string; readonly limitSeconds: number }>()
  readonly #withoutRoom = new Set<WorkloadId>()
  #trials: readonly PodTrial[]
  #isChosen = false

  constructor(job: TrialJob, step: LeaseStep, facts: ChangedFacts) {
    this.#job = job
    this.#step = step
    this.#facts = facts
    this.#mover = new PodMover(step, job.spec.drain)
    this.#volumes = volumeReader(step)
    const owed = facts.changes.flatMap((one) => (one.pool === job.pool ? owedTrials(one, facts.changed) : []))
    this.#trials = owed.filter(({ id }) => !job.passed.includes(id))
  }

  async advance(): Promise<Seen<Tried>> {
    const view = { spec: this.#job.spec, open: [...this.#evicted.values()], inProgress: [], isEnd: true }
    const survey = await surveyChange(this.#step, this.#facts, view)
    const open = await this.#readOpen(survey)
    await this.#mover.removeStopped(open.map(({ judged }) => judged))
    if (open.length === 0)
      return { done: { kind: 'passed', ids: this.#trials.map(({ id }) => id), warnings: this.#mover.warnings } }

    const crashing = await this.#crashing(open, survey)
    if (crashing.length > 0) return { done: crashingWorkloads(crashing) }
    const overdue = open.filter((one) => this.#isOverdue(one))
    const lacking = overdue.flatMap(({ judged }) => (judged.verdict === 'whole' ? [] : judged))
    if (lacking.length > 0) {
      const broken = brokenWorkloads(lacking, survey.around.timeoutSeconds, { kind: 'atEnd' })
      const unfit = await unfitNodes(lacking, this.#facts.changed, survey)
      return { done: { ...broken, unfit, failing: lacking.map(({ id }) => id) } }
    }
    const [missed] = [...overdue, ...open.filter((one) => this.#hasLandedElsewhere(one))]
    if (missed !== undefined) return { done: this.#untried(missed) }
    for (const one of open) await this.#send(one, survey)
    return { why: open.map(sayTrial) }
  }

  /** One workload goes ahead, so that a retry without a repair hurts no other. The taints can steer to one place. */
  async #readOpen(survey: Survey): Promise<OpenTrial[]> {
    const all = (await survey.of(this.#trials.map(({ id }) => id))).flatMap((judged) =>
      this.#trials.flatMap((trial) => (trial.id === judged.id ? { trial, judged } : [])),
    )
    const open = all.filter(({ trial, judged }) => isTrialOwed(trial, judged) && !hasPassedTrial(trial, judged))
    if (this.#isChosen) return open
    const isThere = ({ trial, judged }: OpenTrial): number => Math.min(1, podsOnTrial(trial, judged).length)
    const [first] = open.sort((a, b) => isThere(b) - isThere(a) || b.judged.ready - a.judged.ready)
    const placeOf = ({ trial }: OpenTrial): string => trial.nodes.map(({ name }) => name).join()
    const alike = open.filter((one) => first && placeOf(one) === placeOf(first))
    const chosen = this.#job.passed.length === 0 ? alike.slice(0, 1) : alike
    this.#trials = chosen.map(({ trial }) => trial)
    this.#isChosen = true
    return chosen
  }

  /** Only a pod that this step has moved has a way back, so only its loop ends the wait early. */
  async #crashing(open: readonly OpenTrial[], survey: Survey): Promise<Judged[]> {
    const moved = open.flatMap(({ trial, judged }) => (this.#evicted.has(trial.id) ? podsOnTrial(trial, judged) : []))
    const looping = moved.filter((pod) => hasLoopedLong(pod, survey.around))
    const ids = byWorkload(await withoutExcuse(looping, survey, this.#facts))
    const judged = open.map((one) => one.judged)
    const hopeless = await hopelessAmong(judged, survey, this.#facts, this.#job.spec.drain)
    return judged.filter((one) => ids.has(one.id) || hopeless.includes(one))
  }

  #isOverdue({ trial, judged }: OpenTrial): boolean {
    const { around } = judged
    const isProving = podsOnTrial(trial, judged).some(isServing)
    const { atMs, limitSeconds = around.timeoutSeconds } = this.#evicted.get(trial.id) ?? {}
    const waitedMs = atMs === undefined ? this.#step.attempt.sinceScheduledMs() : around.nowMs - atMs
    if (this.#withoutRoom.has(trial.id)) return waitedMs / 1000 >= around.proofSeconds
    return waitedMs / 1000 >= limitSeconds + (isProving ? trialSeconds(trial, around) : 0)
  }

  #hasLandedElsewhere({ trial, judged }: OpenTrial): boolean {
    const evicted = this.#evicted.get(trial.id)
    const hasLeft = evicted !== undefined && !judged.pods.some(({ uid }) => uid === evicted.uid)
    return hasLeft && judged.ready >= Math.max(evicted.ready, judged.wanted) && podsOnTrial(trial, judged).length === 0
  }

  async #send({ trial, judged }: OpenTrial, { pods }: Survey): Promise<void> {
    this.#withoutRoom.delete(trial.id)
    if (this.#evicted.has(trial.id) || podsOnTrial(trial, judged).length > 0) return
    const nodes = await this.#step.connections.cluster.recentNodes(this.#step.attempt.signal)
    const isTarget = ({ name }: NodeRecord): boolean => trial.nodes.some((node) => node.name === name)
    const rooms = nodes.filter(isTarget).map((node) => roomNow(node, pods))
    const candidates = await this.#volumes.addTo(podsToTry(judged, pods, this.#job.spec.drain))
    const fitting = candidates.filter((one) => rooms.some((room) => mayFit(one, room)))
    if (candidates.length > 0 && fitting.length === 0) this.#withoutRoom.add(trial.id)
    const pod = fitting.find((one) => !sharesVolumeWithStaying(one, [one], pods))
    if (pod === undefined) return
    const rivals = nodes.filter((node) => !isTarget(node) && mayFit(pod, roomOn(node, [])))
    await setAvoided(this.#step, avoidedAmong(nodes.filter(isTarget)), false)
    await this.#mover.avoid(rivals.map(({ name }) => name))
    const hasBegun = (await startBeside(this.#step, pod, this.#job.spec.drain)) || (await this.#mover.evict(pod))
    const limitSeconds = startLimitSeconds(pod, judged.around)
    if (hasBegun) this.#evicted.set(trial.id, { ...beforeEviction(judged), uid: pod.uid, limitSeconds })
  }

  #untried({ trial, judged }: OpenTrial): Tried {
    const lacksRoom = this.#withoutRoom.has(trial.id)
    const causes = [
      ...(lacksRoom ? ['none of its pods fits there'] : []),
      ...judged.pods.filter(({ nodeName }) => trial.nodes.some(({ name }) => name === nodeName)).map(sayUnready),
      ...this.#mover.refusals.values(),
      this.#evicted.has(trial.id) ? 'the scheduler has chosen another node' : 'noderoll may move none of its pods',
    ]
    const why = `nothing shows a repair, because ${trial.id} has not run on ${sayTrialNodes(trial)} since its failure: ${causes[0]}`
    const remedies = [lacksRoom ? makeRoomForTrial(trial) : startThereByHand(trial, judged), ...skipRemedies([judged])]
    return { kind: 'broken', type: 'WorkloadsUnhealthy', why, remedies, unfit: [], failing: [trial.id] }
  }
}

function sayTrial({ trial, judged }: OpenTrial): string {
  const time = sayTimeSpan(trialSeconds(trial, judged.around))
  const demand = `${trial.id} has failed before, so one of its pods must stay Ready on ${sayTrialNodes(trial)} for ${time}`
  return judged.verdict === 'harmed' ? `${demand}: ${sayGaps(judged, judged.gaps)}` : demand
}
