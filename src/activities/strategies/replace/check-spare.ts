import { failure } from '../../../api/failures.ts'
import type { VerifyJob } from '../../../api/verify-activities.ts'
import { batchNodeName } from '../../../core/model/batch.ts'
import { isBeingDeleted } from '../../../core/model/machine.ts'
import type { Step } from '../../run/define-step.ts'
import { checkOffer } from '../../verify/check-offer.ts'
import { checkNode } from '../../verify/node-checks.ts'

/**
 * Checks a verified spare once more, right before the deletion of the old machine. Returns the reasons to wait. Throws
 * if the spare no longer exists.
 */
export async function checkSpare(step: Step, spare: VerifyJob): Promise<string[]> {
  const { cluster, machines } = step.connections
  const { signal } = step.attempt
  const name = batchNodeName(spare.node)
  const [machine, node] = await Promise.all([machines.get(spare.node.machineId, signal), cluster.node(name, signal)])
  if (machine === null || isBeingDeleted(machine))
    throw failure(
      'NodeChanged',
      `another client deleted its spare ${name}, for example an autoscaler. Check the size of the pool, then start the rollout again`,
    )
  const { why } = await checkNode(step, spare, machine, node)
  if (why.length === 0 && node !== null)
    why.push(...(await checkOffer(step, spare, { node, machine, pods: await cluster.podsOn(name, signal) }, true)).why)
  return why.map((one) => `its spare ${name} no longer passes the checks: ${one}`)
}
