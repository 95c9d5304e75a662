import { zoneOf } from '../../core/cluster/zones.ts'
import { type ComebackFacts, type Comebacks, comebacksOf, freeWithout, podsToMove } from '../../core/drain/comeback.ts'
import { asReturned } from '../../core/drain/ties.ts'
import type { PodRecord } from '../../core/model/pods.ts'
import type { RolloutSpec } from '../../core/model/spec.ts'
import type { PodLookup } from '../../core/workloads/pod-lookup.ts'
import { workloadPolicy } from '../../core/workloads/workload.ts'
import { volumeReader } from '../cluster/read-volumes.ts'
import type { Step } from '../run/define-step.ts'
import { pause } from '../run/wait.ts'
import type { WorkloadReader } from './workload-reader.ts'

/** Reads the budgets only if some pod may lack room. Otherwise, they change no answer. */
export async function readComebacks(
  reader: WorkloadReader,
  leaving: readonly PodRecord[],
  facts: Omit<ComebackFacts, 'budgets'>,
): Promise<Comebacks> {
  const found = comebacksOf(leaving, { ...facts, budgets: [] })
  if (found.unsure.length === 0) return found
  return comebacksOf(leaving, { ...facts, budgets: await reader.budgetsFor(leaving) })
}

/** Returns a function that finds out what would happen to the pods if noderoll drained some nodes now. */
export async function drainTrials(
  step: Step,
  spec: RolloutSpec,
  pods: PodLookup,
  reader: WorkloadReader,
): Promise<(drained: readonly string[]) => Promise<Comebacks>> {
  const nodes = await step.connections.cluster.recentNodes(step.attempt.signal)
  const volumes = volumeReader(step)
  return async (drained) => {
    // A choice makes many trials in a row, and the heartbeats need the thread in between.
    await pause(1, step.attempt.signal)
    const leaving = podsToMove(drained, pods, spec.drain)
    const facts = {
      nodes: nodes.map(asReturned),
      free: freeWithout(drained, nodes, pods),
      workloads: workloadPolicy(spec),
    }
    const rough = comebacksOf(leaving, { ...facts, budgets: [] })
    const openZones = new Set(facts.free.rooms.filter(({ node }) => !node.unschedulable).map(zoneOf))
    const closesZone = nodes.some((node) => drained.includes(node.name) && !openZones.has(zoneOf({ node })))
    // The volumes cost a list of the whole cluster. The disks of several nodes may be too many for the others.
    const sharesDisks = drained.length > 1 && leaving.some(({ claims }) => claims.length > 0)
    const isClear = rough.unsure.length === 0 && !closesZone && !sharesDisks
    return isClear ? rough : readComebacks(reader, await volumes.addTo(leaving), facts)
  }
}
