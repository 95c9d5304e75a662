import { settingsLost } from '../../core/change/earlier-settings.ts'
import { takesDown } from '../../core/model/batch.ts'
import { positionIn } from '../../core/steering/stages.ts'
import type { RollingNode } from '../node/rolling-node.ts'
import { asStepOf } from '../node/step-failed.ts'

/** Waits until the open change has all events so far. A node that only returns to service does not give up. */
export function writeAhead({ name, job, rollout }: RollingNode): Promise<void> {
  return asStepOf(name, 'cordon', takesDown(job.node) ? rollout.untilStored() : rollout.storeChange())
}

/** Stores that the machine gets the change, before it does. So no later rollout can take it for an unchanged one. */
export async function noteTouched(node: RollingNode): Promise<void> {
  const { change, steering, spec } = node.rollout
  const { pool, machineId, how } = node.job.node
  if (how === 'return') return
  const usesStage = spec.steering !== undefined && takesDown(node.job.node) && !node.job.node.isNoCanary
  const stage = usesStage && { stage: positionIn(steering.state, pool).index }
  change.apply({ kind: 'touched', pool, machineId, ...stage, lost: settingsLost(node.job.node) })
  const host = node.hasNode ? undefined : node.job.baseline.before?.host
  if (host !== undefined) change.apply({ kind: 'verified', pool, machineId, offer: { host } })
  node.markNoted()
  await writeAhead(node)
}

/** While a rollout settles a change, each of its machines was touched before. */
export function noteUntouched({ isNoted, job, rollout: { change } }: RollingNode): void {
  const { pool, machineId } = job.node
  if (isNoted && !change.isSettling) change.apply({ kind: 'untouched', pool, machineId })
}
