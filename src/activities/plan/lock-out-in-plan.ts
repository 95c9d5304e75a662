import { planRollout } from '../../core/choice/plan.ts'
import type { Work } from '../../core/choice/work.ts'
import { asReturned } from '../../core/drain/ties.ts'
import { attention, type Finding } from '../../core/findings/finding.ts'
import { START_POSITION, takesDown } from '../../core/model/batch.ts'
import type { PodRecord } from '../../core/model/pods.ts'
import { lockingPods, lockOutRefusal, spareFor, temporalInsideWarning } from '../../core/safety/lock-out.ts'
import { ownMachineFinding } from '../../core/safety/own-machine.ts'
import { isToDelete } from '../../core/strategies/rules.ts'
import type { Pausable } from '../../core/time/pausable.ts'
import { type ReadFacts, readLifelines, readLockOutFacts } from '../preflight/lock-out.ts'
import { indispensableAmong } from '../preflight/own-machine.ts'
import { withPauses } from '../run/with-pauses.ts'
import type { PlanInput, StartInput } from './check-input.ts'

/** Refuses the nodes whose drain would take Temporal or all workers down until the uncordon. */
export async function lockOutRefusals(input: StartInput): Promise<Finding[]> {
  const { step, spec, facts } = input
  const read = spec.rollout && (await readLockOutFacts(step, spec, facts))
  if (!read) return []
  const locking = await withPauses(step.attempt, lockingInTurn(read, takenDown(input)))
  return locking.length === 0 ? [] : [lockOutRefusal(locking)]
}

export async function ownMachineInPlan(input: StartInput): Promise<Finding[]> {
  const { step, spec, facts } = input
  const own = spec.rollout && (await indispensableAmong(step, facts.members))
  const isTakenDown = own && takenDown(input).some(({ member }) => member.node?.name === own.node?.name)
  return isTakenDown ? [ownMachineFinding(own, spec.job?.nodes)] : []
}

function takenDown({ spec: { only, startStopped }, facts, verdict: { skippedPools } }: StartInput): Work[] {
  const { groups } = planRollout({ ...facts, only, startStopped, skippedPools, goLast: [] }, START_POSITION)
  return groups.flatMap((group) => group.works).filter(takesDown)
}

function* lockingInTurn(read: ReadFacts, works: readonly Work[]): Pausable<PodRecord[]> {
  const returned = read.nodes.map(asReturned)
  const pods = read.pods.filter(({ nodeName }) => read.nodesInUse.has(nodeName))
  const locking: PodRecord[] = []
  for (const { how, member } of works) {
    const { node, need } = member
    if (node === null || !need.drains || !read.nodesInUse.has(node.name)) continue
    const nodes = isToDelete({ ...need, how }) ? [...returned, spareFor(node)] : returned
    // The nodes before it can make room, so only the preflight counts that.
    locking.push(...(yield* lockingPods({ ...read, nodes, pods }, [node.name], 'ignored')))
    yield
  }
  return locking
}

export async function lockOutWarnings({ step, spec, facts, workloads }: PlanInput): Promise<Finding[]> {
  if (workloads.disturbed.length === 0) return []
  const { temporalNamespace: namespace } = await readLifelines(step, spec, facts.nodes)
  if (namespace === null) return []
  const tied = workloads.trial.tied.filter((pod) => pod.ready && pod.namespace !== namespace)
  if (tied.length > 0) return [temporalInsideWarning(namespace, tied)]
  const reason = `Temporal runs in this cluster (namespace ${namespace}), so the rollout waits while its pods move`
  return [attention('temporalInside', 'cluster', reason)]
}
