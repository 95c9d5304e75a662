import { differs } from '../../core/jobs/selection.js'
import { nameOf } from '../../core/model.js'
import { isIncluded, type RolloutSpec } from '../../core/spec.js'
import type { RolloutFacts } from '../../core/work.js'
import type { UntriedNode } from '../../core/workloads/ledger.js'
import { isOrdinary } from '../../core/workloads/verdict.js'
import { isServing, workloadPolicy } from '../../core/workloads/workload.js'
import type { Step } from '../run/define-step.js'

const MOST_NODES_OF_POOL = 20

/** Returns the nodes that are already up to date, for each of these pools in which no such node runs a pod. */
export async function untriedNodes(
  step: Step,
  spec: RolloutSpec,
  facts: Pick<RolloutFacts, 'members' | 'pools'>,
  pools: readonly string[],
): Promise<UntriedNode[]> {
  if (spec.job?.undo || workloadPolicy(spec).recovery === 'ignore') return []
  const upToDate = facts.members
    .filter((member) => member.node?.ready === 'ready' && !member.whySkipped && !differs(member, facts.pools))
    // For a reboot, a node that is not selected also looks up to date.
    .filter((member) => !spec.job?.reboot || isIncluded(spec.only, member))
  const untried: UntriedNode[] = []
  for (const pool of pools) {
    const names = upToDate
      .flatMap((member) => (member.pool === pool ? nameOf(member) : []))
      .slice(0, MOST_NODES_OF_POOL)
    if (!(await runsPod(step, names))) untried.push(...names.map((name) => ({ pool, name })))
  }
  return untried
}

async function runsPod({ connections, attempt }: Step, nodes: readonly string[]): Promise<boolean> {
  for (const node of nodes) {
    const pods = await connections.cluster.podsOn(node, attempt.signal)
    if (pods.filter(isOrdinary).some(isServing)) return true
  }
  return false
}
