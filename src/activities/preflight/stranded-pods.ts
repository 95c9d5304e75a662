import { sayFinding } from '../../core/findings/finding.ts'
import type { Batch } from '../../core/model/batch.ts'
import type { ClusterNodes } from '../../core/model/member.ts'
import type { PodRecord } from '../../core/model/pods.ts'
import type { RolloutSpec } from '../../core/model/spec.ts'
import { type Stranded, strandedPods } from '../../core/safety/stranded.ts'
import { isToDelete } from '../../core/strategies/rules.ts'
import { APPS_KINDS, partsOf, workloadOf } from '../../core/workloads/workload.ts'
import { inParallel } from '../../ports/in-parallel.ts'
import type { Step } from '../run/define-step.ts'
import { READS_AT_ONCE, WorkloadReader } from '../workloads/workload-reader.ts'

const MOST_LINES_IN_PLAN = 20

/** Returns why the machines of this batch must not be deleted yet. A label can still arrive on a spare. */
export async function whyPodsWouldStrand(
  step: Step,
  spec: RolloutSpec,
  cluster: ClusterNodes,
  batch: Batch,
): Promise<string[]> {
  const ids = batch.nodes.filter(isToDelete).map(({ machineId }) => machineId)
  if (ids.length === 0) return []
  const reader = new WorkloadReader(step)
  const find = strandedPods(cluster, spec)
  const leaving = cluster.members.filter(({ machine }) => ids.includes(machine.id))
  const found = await inParallel(leaving, READS_AT_ONCE, async (member) =>
    find(member, member.node === null ? [] : await reader.podsOn(member.node.name)),
  )
  return (await firstOf(reader, found.flat())).map(sayFinding)
}

export async function firstOf(reader: WorkloadReader, found: readonly Stranded[]): Promise<Stranded[]> {
  const first: Stranded[] = []
  for (const one of found) {
    if (first.length === MOST_LINES_IN_PLAN) break
    if (!one.isPinned || !(await goesWithItsNode(reader, one.pod))) first.push(one)
  }
  return first
}

/** An operator that ties a pod to one node, as Rook does, also removes or moves that pod. */
async function goesWithItsNode(reader: WorkloadReader, pod: PodRecord): Promise<boolean> {
  const id = workloadOf(pod)
  if (id === null || !APPS_KINDS.includes(partsOf(id).kind)) return true
  return (await reader.workload(id))?.hasOwner === true
}
