import type { VerifyJob } from '../../api/verify-activities.js'
import type { NodeRecord } from '../../core/model/node.js'
import type { Offer } from '../../core/model/offer.js'
import { verifiedOffer } from '../../core/offer/later-losses.js'
import { isDemanded, lossesOf, type NodeNow, resizeWarnings } from '../../core/offer/losses.js'
import type { VerifiedOffer } from '../../core/offer/verified-offers.js'
import { criticalPodsNotReady } from '../../core/pods.js'
import type { Step } from '../run/define-step.js'
import { WorkloadReader } from '../workloads/workload-reader.js'
import { excuseOf, realLosses } from './read-losses.js'

export interface OfferCheck {
  readonly why: readonly string[]
  readonly warnings: readonly string[]
  readonly verified?: VerifiedOffer | undefined
}

/** Returns what the node must offer. Releases stored a part of it in the baseline, and a part for the group. */
function expectedOffer({ baseline, peers, formerPeers }: VerifyJob, { marks }: NodeRecord): Offer {
  return { taints: [], ...(peers ?? (marks.failure === null ? undefined : formerPeers)), ...baseline.before }
}

/**
 * Returns what a Ready node lacks of its offer, and its critical pods that are not Ready. With `hasWaited`, a DaemonSet
 * that may be absent for another reason causes only a warning.
 */
export async function checkOffer(step: Step, job: VerifyJob, now: NodeNow, hasWaited: boolean): Promise<OfferCheck> {
  const { node, pods } = now
  const offer = expectedOffer(job, node)
  const reader = new WorkloadReader(step)
  const demanded = lossesOf(offer, now).filter((loss) => isDemanded(loss, job.limits))
  const why = job.limits.waitsForCriticalPods ? criticalPodsNotReady(pods) : []
  // Right after a boot, most pods are still starting. Do not read all their DaemonSets at each check.
  if (why.length > 0 && !hasWaited) return { why, warnings: [] }
  const warnings = resizeWarnings(offer, now, job.limits.mayLose)
  for (const loss of await realLosses(reader, demanded, offer, now)) {
    const excuse = hasWaited ? await excuseOf(step, reader, loss, { offer, node }) : null
    if (excuse === null) why.push(`${loss.why}. If the node may lose it, add ${loss.name} to verify.mayLose`)
    else warnings.push(excuse)
  }
  return { why, warnings: [...warnings, ...reader.warnings], verified: verifiedOffer(offer, now) }
}
