import { type Finding, isRefusal } from '../../core/findings/finding.ts'
import { type Batch, takesDown } from '../../core/model/batch.ts'
import type { ClusterNodes, Member } from '../../core/model/member.ts'
import type { RolloutSpec } from '../../core/model/spec.ts'
import { ownMachineFinding } from '../../core/safety/own-machine.ts'
import type { Step } from '../run/define-step.ts'

/** Returns the node on whose machine noderoll itself runs, if no worker could continue without that machine. */
export async function indispensableAmong({ world }: Step, members: readonly Member[]): Promise<Member | null> {
  const { bootId, isInCommand, executions } = world
  const own = members.find(({ node }) => Boolean(bootId) && node?.bootId === bootId)
  if (own === undefined) return null
  const canContinueElsewhere = !isInCommand && (await executions.hasWorkerElsewhere())
  return canContinueElsewhere ? null : own
}

/** The check before each cordon: since the start, a node can have joined the rollout, or another worker have stopped. */
export async function ownMachineInBatch(
  step: Step,
  spec: RolloutSpec,
  { members }: ClusterNodes,
  batch: Batch,
): Promise<Finding | null> {
  const ids = new Set(batch.nodes.filter(takesDown).map(({ machineId }) => machineId))
  const stopping = members.filter(({ machine }) => ids.has(machine.id))
  const own = await indispensableAmong(step, stopping)
  const finding = own && ownMachineFinding(own, spec.job?.nodes)
  return finding && isRefusal(finding) ? finding : null
}
