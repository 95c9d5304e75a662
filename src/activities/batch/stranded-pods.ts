import { type Finding, failingAt, impact, sayFinding } from '../../core/findings/finding.js'
import type { Batch } from '../../core/model/batch.js'
import type { ClusterNodes } from '../../core/model/member.js'
import { type PodRecord, podName } from '../../core/model/pods.js'
import type { RolloutSpec } from '../../core/model/spec.js'
import { isChoosy, type Stranded, strandedPods } from '../../core/safety/stranded.js'
import { isToDelete } from '../../core/strategies/rules.js'
import { APPS_KINDS, partsOf, workloadOf } from '../../core/workloads/workload.js'
import { inParallel } from '../../ports/in-parallel.js'
import type { PlanInput } from '../plan/check-input.js'
import type { Step } from '../run/define-step.js'
import { READS_AT_ONCE, WorkloadReader } from '../workloads/workload-reader.js'

const MOST_PODS_IN_PLAN = 20_000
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

/** Returns the lines of the plan about the machines at which the rollout will stop. */
export async function strandedInPlan({ step, spec, facts: cluster, works }: PlanInput): Promise<Finding[]> {
  const leaving = works.filter(({ how, member }) => isToDelete({ ...member.need, how })).map(({ member }) => member)
  if (leaving.length === 0) return []
  const podsOn = new Map(leaving.map(({ node }) => [node?.name, [] as PodRecord[]]))
  const see = (pod: PodRecord): unknown => isChoosy(pod, spec) && podsOn.get(pod.nodeName ?? '')?.push(pod)
  const search = { namespace: null, selector: null, mostPods: MOST_PODS_IN_PLAN }
  await step.connections.cluster.searchPods(search, see, step.attempt.signal)
  const find = strandedPods(cluster, spec)
  const found = leaving.flatMap((member) => find(member, podsOn.get(member.node?.name) ?? []))
  return (await firstOf(new WorkloadReader(step), found)).map(({ pod, reason, remedy }) => {
    const stop = `noderoll will stop before a drain unless a new node suits this pod: ${reason}`
    return failingAt('placement', impact('podStranded', podName(pod), stop, remedy))
  })
}

async function firstOf(reader: WorkloadReader, found: readonly Stranded[]): Promise<Stranded[]> {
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
