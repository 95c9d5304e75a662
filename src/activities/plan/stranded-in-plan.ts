import { impact } from '../../core/findings/effects.ts'
import { type Finding, failingAt } from '../../core/findings/finding.ts'
import { type PodRecord, podName } from '../../core/model/pods.ts'
import { isChoosy, strandedPods } from '../../core/safety/stranded.ts'
import { isToDelete } from '../../core/strategies/rules.ts'
import { firstOf } from '../preflight/stranded-pods.ts'
import { WorkloadReader } from '../workloads/workload-reader.ts'
import type { PlanInput } from './check-input.ts'

/** Returns the lines of the plan about the machines at which the rollout will stop. */
export async function strandedInPlan({ step, spec, facts: cluster, works, workloads }: PlanInput): Promise<Finding[]> {
  const leaving = works.filter(({ how, member }) => isToDelete({ ...member.need, how })).map(({ member }) => member)
  if (leaving.length === 0) return []
  const choosyOn = (node: string): PodRecord[] => workloads.pods.on(node).filter((pod) => isChoosy(pod, spec))
  const find = strandedPods(cluster, spec)
  const found = leaving.flatMap((member) => find(member, member.node === null ? [] : choosyOn(member.node.name)))
  return (await firstOf(new WorkloadReader(step), found)).map(({ pod, reason, remedy }) => {
    const stop = `noderoll will stop before a drain unless a new node suits this pod: ${reason}`
    return failingAt('placement', impact('podStranded', podName(pod), stop, remedy))
  })
}
