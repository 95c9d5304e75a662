import { isInSkip } from '../../core/drain/filters.ts'
import { workingAtBaseline } from '../../core/drain/last-pod.ts'
import { union } from '../../core/model/change.ts'
import { isMaintenance } from '../../core/model/node-drain.ts'
import type { PodRecord } from '../../core/model/pods.ts'
import type { WorkloadId } from '../../core/model/workload-state.ts'
import { isAlive } from '../../core/rescue/failing-pods.ts'
import { withLastRefuge } from '../../core/rescue/refuge.ts'
import { bounded } from '../../core/text/lists.ts'
import { hasSurvivedStart, isUnschedulable } from '../../core/workloads/pod-health.ts'
import { byWorkload, isDaemonSet } from '../../core/workloads/workload.ts'
import type { VolumeReader } from '../cluster/read-volumes.ts'
import type { DrainContext } from './drain-context.ts'
import type { Proofs } from './proofs.ts'

/** Returns the workloads that are down, and that no other unchanged node could take back. */
export async function readLastRefuge(
  { step, input, owner, node }: DrainContext,
  evicted: readonly PodRecord[],
  proofs: Proofs,
  volumes: VolumeReader,
): Promise<readonly WorkloadId[]> {
  const [{ cluster }, { signal }] = [step.connections, step.attempt]
  const { change, policy } = input.pace ?? {}
  if (input.tiedPods !== 'later' || owner.isRepair || !policy || !change?.hasMachines) return []
  const [pods, nodes] = await Promise.all([cluster.allPods('recent', signal), cluster.recentNodes(signal)])
  const proof = await proofs.read(nodes)
  if (proof === undefined) return []

  const former = byWorkload(evicted)
  const tallies = isMaintenance(change.drain) ? [] : pods.tallies()
  const troubled = tallies.flatMap(({ id, isTroubled }) => (isTroubled ? id : []))
  const down = union([...former.keys()], troubled).flatMap((id) => {
    const alive = pods.of(id).filter((pod) => isAlive(pod) && !evicted.some(({ uid }) => uid === pod.uid))
    const isAtRisk = (pod: PodRecord): boolean =>
      (pod.nodeName === null ? !isUnschedulable(pod) : proof.changed.has(pod.nodeName)) && !hasSurvivedStart(pod, proof)
    const isOwed = !isDaemonSet(id) && workingAtBaseline(id, change.baseline) > 0 && !change.accepted.includes(id)
    // Its controller may not have created the new pod yet.
    const pod = alive[0] ?? former.get(id)?.[0]
    return pod && isOwed && !isInSkip(pod, policy) && alive.every(isAtRisk) ? pod : []
  })
  if (down.length === 0) return []
  const unchanged = nodes.filter(({ name }) => !proof.changed.has(name) && name !== node.current.name)
  return bounded([...byWorkload(withLastRefuge(await volumes.addTo(down), node.current, unchanged, pods)).keys()])
}
