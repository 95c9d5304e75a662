import type { VerifyJob } from '../../api/verify-activities.ts'
import { verifiedOffer } from '../../core/change/later-faults.ts'
import type { Remedy } from '../../core/findings/remedy.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import type { Offer, VerifiedOffer } from '../../core/model/offer.ts'
import { type Fault, faultsOf, isDemanded, isLoss } from '../../core/offer/faults.ts'
import { type NodeNow, resizeWarnings, waysToLose } from '../../core/offer/losses.ts'
import { patienceSeconds } from '../../core/offer/other-causes.ts'
import { cpuWarnings } from '../../core/offer/reported-size.ts'
import { NEW_TEMPLATE } from '../../core/workloads/judgement.ts'
import type { Step } from '../run/define-step.ts'
import { realLosses } from '../workloads/read-losses.ts'
import { WorkloadReader } from '../workloads/workload-reader.ts'
import { excuseOf } from './excuse.ts'
import { withoutExempt } from './exempt-faults.ts'

export interface OfferCheck {
  readonly why: readonly string[]
  readonly warnings: readonly string[]
  readonly remedies?: readonly Remedy[]
  readonly verified?: VerifiedOffer | undefined
}

/** Returns what the node must offer. */
function expectedOffer({ baseline, peers, formerPeers }: VerifyJob, { marks }: NodeRecord): Offer {
  return { taints: [], ...(peers ?? (marks.failure === null ? undefined : formerPeers)), ...baseline.before }
}

/**
 * Returns what a Ready node lacks of its offer, and its critical pods that are not Ready. With `hasWaited`, a DaemonSet
 * that may be absent for another reason causes only a warning.
 */
export async function checkOffer(step: Step, job: VerifyJob, now: NodeNow, hasWaited: boolean): Promise<OfferCheck> {
  const [{ node }, { limits }] = [now, job]
  const offer = expectedOffer(job, node)
  const reader = new WorkloadReader(step)
  // `checkNode` has compared the taints, and knows whether the old ones are known.
  const faults = faultsOf(now, { before: offer }, ['condition', 'taint']).filter((one) => isDemanded(one, limits))
  const others = faults.filter((fault) => !isLoss(fault))
  // Right after a boot, most pods are still starting. Do not read all their DaemonSets at each check.
  if (others.length > 0 && !hasWaited) return { why: others.map(({ why }) => why).sort(), warnings: [] }
  const left: Fault[] = []
  const warnings = new Set([...resizeWarnings(offer, now, limits.mayLose), ...cpuWarnings(node, now.machine, offer)])
  const startSeconds = patienceSeconds(limits.verifySeconds)
  // One of many checks would meet a short fault on another node. The last check alone hardly does.
  const hiccupSeconds = step.attempt.sinceScheduledMs() >= limits.verifySeconds * 1000 ? 0 : startSeconds / 2
  const real = [...others, ...(await realLosses(reader, faults.filter(isLoss), offer, now))]
  const verified = { offer, node, startSeconds, hiccupSeconds, knowsNoUnchanged: job.knowsNoUnchanged === true }
  for (const fault of await withoutExempt(step, reader, job, real, now.pods)) {
    const excuse = hasWaited ? await excuseOf(step, reader, fault, verified) : null
    if (excuse !== null) warnings.add(excuse)
    else left.push(fault)
  }
  const why = await Promise.all(left.map((fault) => sayFault(reader, fault)))
  return {
    why,
    remedies: waysToLose(left.filter(isLoss)),
    warnings: [...warnings, ...reader.warnings],
    verified: verifiedOffer(offer, now, limits.startupTaints),
  }
}

async function sayFault(reader: WorkloadReader, fault: Fault): Promise<string> {
  const before = fault.kind === 'DaemonSet' ? fault.daemonSet.revision : undefined
  const now = before === undefined ? null : await reader.workload(`DaemonSet ${fault.name}`)
  return now !== null && (now.revision !== before || now.isUpdating) ? `${fault.why}. ${NEW_TEMPLATE.text}` : fault.why
}
