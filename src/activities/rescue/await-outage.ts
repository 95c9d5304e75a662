import { CancelledFailure } from '@temporalio/common'
import { isDetached } from '../../core/drain/detached.ts'
import { workingAtBaseline } from '../../core/drain/last-pod.ts'
import { servedWorkload } from '../../core/drain/left-down.ts'
import { acceptedWorkloads } from '../../core/model/change.ts'
import { isMarked } from '../../core/model/marks.ts'
import type { PodRecord } from '../../core/model/pods.ts'
import type { WorkloadId } from '../../core/model/workload-state.ts'
import { isWatched } from '../../core/offer/offer-of-node.ts'
import { bounded, sayReasons } from '../../core/text/lists.ts'
import { healthOf, isAvailable, isServing, timingOf } from '../../core/workloads/pod-health.ts'
import type { PodLookup } from '../../core/workloads/pod-lookup.ts'
import { byWorkload, sayUnready, workloadPolicy } from '../../core/workloads/workload.ts'
import { PortError } from '../../ports/errors.ts'
import { defineStep, type Step } from '../run/define-step.ts'
import { pause } from '../run/wait.ts'
import { readOwnChanges } from '../workloads/read-outages.ts'

/** In times of a proof, so a minute by default. */
const DOWN_FOR = 2
const LONGEST_SECONDS = 60
const LOOKS = 12
const STOP_CHECK_MS = 1_000

/** Runs beside all other steps, until a workload that fails has had no working pod for a minute. */
export const awaitOutage = defineStep<'awaitOutage'>(
  { does: 'watch the workloads of', refusedAs: 'WorkloadsUnhealthy' },
  async ({ spec, reported, forSeconds }, step) => {
    const policy = workloadPolicy(spec)
    const timing = timingOf(policy)
    const afterSeconds = Math.min(LONGEST_SECONDS, DOWN_FOR * timing.proofSeconds)
    let downSinceMs = new Map<WorkloadId, number>()

    async function findFailing(): Promise<PodRecord[]> {
      const pods = await step.connections.cluster.allPods('recent', step.attempt.signal)
      const isDown = (id: WorkloadId): boolean => !pods.of(id).some((pod) => isAvailable(pod, timing))
      const down = pods.tallies().filter(({ id, isTroubled }) => isTroubled && !reported.includes(id) && isDown(id))
      downSinceMs = new Map(down.map(({ id }) => [id, downSinceMs.get(id) ?? Date.now()]))
      const due = [...downSinceMs].flatMap(([id, ms]) => (Date.now() - ms >= afterSeconds * 1000 ? id : []))
      const fails = (pod: PodRecord): boolean =>
        !isServing(pod) && isWatched(pod, policy) && healthOf(pod, timing) === 'failing'
      const failing = due.flatMap((id) => pods.of(id).filter(fails))
      // Old damage costs one request a minute.
      for (const id of byWorkload(failing).keys()) downSinceMs.delete(id)
      return failing.length === 0 ? [] : withoutExpected(step, failing, pods)
    }

    while (step.attempt.sinceScheduledMs() < forSeconds * 1000) {
      const failing = await findFailing().catch((error: unknown) => {
        // The other steps report a cluster that does not respond.
        if (!(error instanceof PortError)) throw error
        return []
      })
      if (failing.length > 0)
        return bounded([...byWorkload(failing)].map(([id, own]) => ({ id, why: sayDown(id, own) })))
      await rest(step, (afterSeconds * 1000) / LOOKS)
    }
    return []
  },
)

/** A worker that stops lets its steps finish, but this one never would. */
async function rest({ world, attempt }: Step, ms: number): Promise<void> {
  for (const endMs = Date.now() + ms; Date.now() < endMs; attempt.signal.throwIfAborted()) {
    if (world.isStopping?.()) throw new CancelledFailure('this worker stops, so another one continues the watch')
    await pause(Math.min(ms, STOP_CHECK_MS), attempt.signal)
  }
}

function sayDown(id: WorkloadId, failing: readonly PodRecord[]): string {
  return `${id} has no working pod: ${sayReasons(failing.map(sayUnready), 1)}`
}

/** Leaves out old and accepted damage, pods that wait for their node, and workloads whose old pod still serves. */
async function withoutExpected(step: Step, failing: readonly PodRecord[], pods: PodLookup): Promise<PodRecord[]> {
  const { changes, baseline } = await readOwnChanges(step)
  const nodes = await step.connections.cluster.recentNodes(step.attempt.signal)
  const inService = new Set(nodes.flatMap(({ name, marks }) => (isMarked(marks) ? [] : name)))
  const served = pods.where((pod) => isDetached(pod) && isServing(pod)).map(servedWorkload)
  const excused = new Set([...served, ...acceptedWorkloads(changes)])
  const waitsForNode = ({ nodeName }: PodRecord): boolean =>
    nodeName === null ? inService.size < nodes.length : !inService.has(nodeName)
  return [...byWorkload(failing.filter((pod) => !waitsForNode(pod)))].flatMap(([id, own]) =>
    workingAtBaseline(id, baseline) > 0 && !excused.has(id) ? own : [],
  )
}
