import type { NodeJob } from '../../../api/activities.ts'
import { nextOffering } from '../../../core/groups/group-model.ts'
import type { Machine } from '../../../core/model/machine.ts'
import { capabilityOf } from '../../../ports/machines.ts'
import type { LeaseStep } from '../../run/define-step.ts'
import { warning } from '../../run/node-events.ts'
import { removeUnused } from './adjust-group.ts'

/** The provider has no capacity or quota for a new machine with this offering. */
export interface Shortage {
  readonly offering: string
  readonly why: string
}

/**
 * Writes the next offering of the pool's list to the model (VMSS-11), and deletes the machines that never started.
 * Returns what noderoll now waits for, or null if the list has no next offering.
 */
export async function useNextOffering(
  step: LeaseStep,
  { node }: NodeJob,
  { offering, why }: Shortage,
  neverStarted: readonly Machine[],
): Promise<string | null> {
  const next = nextOffering(node.wants.offerings, offering)
  if (next === null) return null
  const { connections, attempt } = step
  const groups = capabilityOf(connections.machines, 'groups')
  const group = await groups.group(node.group ?? '', attempt.signal)
  const tries = `there is no capacity for ${offering}, so noderoll tries ${next}`
  // The step of another node may have changed the model already.
  if (group.model.offering === offering) {
    await step.mustHoldLease()
    attempt.mayStillAct()
    await groups.setModel(group, { offering: next }, attempt.signal)
    step.tell({ name: node.node, uid: null }, warning('NoderollNoCapacity', `${why}. Trying ${next}`))
  }
  for (const machine of neverStarted) if (machine.offering === offering) await removeUnused(step, group.id, machine.id)
  return tries
}
