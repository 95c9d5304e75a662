import type { PodRecord } from '../../core/model/pods.ts'
import type { Harm } from '../../core/model/steering-state.ts'
import type { WorkloadId } from '../../core/model/workload-state.ts'
import { labelsOf, selectsNode } from '../../core/offer/placement.ts'
import { uncordon } from '../../core/remedies/for-nodes.ts'
import { notedIn } from '../../core/rescue/noted-pods.ts'
import { isCarried, sayMoveByHand } from '../../core/steering/donor.ts'
import { sayNames } from '../../core/text/lists.ts'
import { sinceByName } from '../../core/workloads/changed-nodes.ts'
import { isServing } from '../../core/workloads/pod-health.ts'
import type { Room } from '../../core/workloads/room.ts'
import { type CheckedSpec, isSkipped } from '../../core/workloads/scope.ts'
import { isDaemonSet, isFinished } from '../../core/workloads/workload.ts'
import { inParallel } from '../../ports/in-parallel.ts'
import type { Step } from '../run/define-step.ts'
import type { ChangedFacts } from '../workloads/changed-facts.ts'
import { READS_AT_ONCE, type WorkloadReader } from '../workloads/workload-reader.ts'

/** The pods that a repeated soak lacks. */
export interface OwedPods {
  /** Empty if the pod of any workload will do. */
  readonly workloads: readonly WorkloadId[]
  readonly harm: Harm
  /** True for workloads that noderoll has moved away. If the scheduler avoids the canary, the next drains test them. */
  readonly isTestedLater: boolean
}

/** A soak that has failed under pods passes only under pods. Returns null if the changed nodes have them. */
export async function owedPods(
  { connections, attempt }: Step,
  spec: CheckedSpec,
  reader: WorkloadReader,
  { changes, changed }: ChangedFacts,
  pool: string,
  canaries: readonly Room[],
): Promise<OwedPods | null> {
  const failed = changes.find((one) => one.pool === pool && typeof one.failure?.soakSeconds === 'number')?.failure
    ?.underPods
  if (failed === undefined || canaries.length === 0) return null
  const [nodes, names] = [canaries.map(({ node }) => node), sinceByName(changed)]
  const all = await connections.cluster.allPods('recent', attempt.signal)
  const absent = await inParallel(failed, READS_AT_ONCE, async (id) => {
    const workload = await reader.workload(id)
    const pods = all.of(id).filter((pod) => !pod.terminating && !isFinished(pod))
    if (workload === null || workload.wanted + pods.length === 0 || isDaemonSet(id)) return []
    if (isSkipped({ id, workload, pods }, spec)) return []
    const { placement } = workload
    if (placement && !nodes.some((node) => selectsNode(placement, labelsOf(node)))) return []
    return pods.some(({ nodeName }) => names.has(nodeName ?? '')) ? [] : [id]
  })
  const workloads = absent.flat()
  const runs = (pod: PodRecord): boolean => isCarried(pod) && isServing(pod)
  if (failed.length > 0 ? workloads.length === 0 : canaries.some(({ pods }) => pods().some(runs))) return null
  const what = workloads.length > 0 ? `pod of ${sayNames(workloads)}` : 'pod'
  const where = sayNames(nodes.map(({ name }) => name))
  const why = `the last soak failed under pods, so this one needs them too, but no ${what} runs on ${where}`
  const how = sayMoveByHand(workloads.flatMap((id) => all.of(id)))
  const move = { kind: 'repair', text: `start a ${what} on ${where} (${how})` } as const
  const moved = notedIn(changes).flatMap(({ workload, movedAfter }) => (movedAfter ? workload : []))
  const takesPods = nodes.some(({ unschedulable }) => !unschedulable)
  const isTestedLater = takesPods && workloads.length > 0 && workloads.every((id) => moved.includes(id))
  // With the id of the workload, a pod that arrives after the end of the soak's time must still become Ready.
  return {
    workloads,
    isTestedLater,
    harm: { id: workloads[0] ?? 'owed pods', why, remedies: [...uncordon(nodes), move] },
  }
}
