import { owedByHost } from '../../core/change/owed-offers.ts'
import { type BatchNode, takesDown } from '../../core/model/batch.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import type { HostOffer } from '../../core/model/offer.ts'
import { offerOfHost } from '../../core/offer/host-offer.ts'
import { capabilityOf } from '../../ports/machines.ts'
import type { Step } from '../run/define-step.ts'
import { readOwnChanges } from '../workloads/read-outages.ts'

/** Returns what a host must keep through a task or a reboot. An update of services has its own health checks. */
export async function readHostOffer(
  step: Step,
  job: BatchNode,
  node: NodeRecord | null,
): Promise<HostOffer | undefined> {
  if (job.strategy !== 'task' && job.strategy !== 'reboot') return undefined
  const owed = job.node === null ? owedByHost((await readOwnChanges(step)).changes, job.machineId) : undefined
  const keepsEarlierOffer = owed ?? node?.marks.acting ?? node?.marks.failure
  if (keepsEarlierOffer || !takesDown(job)) return owed
  return offerOfHost(
    await capabilityOf(step.connections.machines, 'os').hostState(job.machineId, [], step.attempt.signal),
  )
}
