// A claim that is being deleted lasts only as long as a pod uses it. The plan, the check and each eviction ask here.

import { podVerdict } from '../drain/filters.ts'
import type { DeletedClaim } from '../drain/volumes.ts'
import { effect } from '../findings/effects.ts'
import { type Finding, refusal, withRemedies } from '../findings/finding.ts'
import { type Remedy, risky } from '../findings/remedy.ts'
import { withSummary } from '../findings/summaries.ts'
import { type PodRecord, podName } from '../model/pods.ts'
import type { AcceptedLoss, DrainPolicy } from '../model/spec.ts'
import { belongsToNode } from '../workloads/room.ts'
import { isFinished } from '../workloads/workload.ts'
import type { PlannedDrain } from './impact-facts.ts'

export interface LostClaim extends DeletedClaim {
  readonly users: readonly [PodRecord, ...PodRecord[]]
}

type Drains = ReadonlyMap<string, Pick<PlannedDrain, 'erasesDisk'>>

const RETAIN = JSON.stringify({ spec: { persistentVolumeReclaimPolicy: 'Retain' } })
const NO_FACTS = { daemonSets: new Set<string>(), silentSeconds: 0 }

/** A pod that has finished, or is ending, holds no data for an application. */
export function usesClaims(pod: PodRecord): boolean {
  return pod.claims.length > 0 && pod.nodeName !== null && !pod.terminating && !isFinished(pod)
}

/** A pod that the drain leaves on its node still ends if the machine is replaced. */
export function endsWith(drains: Drains, policy: DrainPolicy): (pod: PodRecord) => boolean {
  return (pod) => {
    const drain = drains.get(pod.nodeName ?? '')
    if (drain === undefined) return false
    return drain.erasesDisk === true || (!belongsToNode(pod) && podVerdict(pod, policy, NO_FACTS).kind !== 'skip')
  }
}

/** Returns the claims whose last user ends. */
export function lostClaims(
  deleted: readonly DeletedClaim[],
  pods: readonly PodRecord[],
  ends: (pod: PodRecord) => boolean,
): LostClaim[] {
  const using = deleted.length === 0 ? [] : pods.filter(usesClaims)
  return deleted.flatMap((claim): LostClaim[] => {
    const [first, ...others] = using.filter((pod) => usesClaim(pod, claim))
    return first && ends(first) && others.every(ends) ? [{ ...claim, users: [first, ...others] }] : []
  })
}

export function usesClaim({ namespace, claims }: PodRecord, claim: DeletedClaim): boolean {
  return namespace === claim.namespace && claims.includes(claim.name)
}

function sayLostClaim(claim: LostClaim): string {
  return `claim ${podName(claim)} is being deleted, and loses its volume when pod ${podName(claim.users[0])} is evicted`
}

/** Kubernetes cannot take a deletion back. */
export function keepVolume({ volume }: DeletedClaim): Remedy {
  return {
    kind: 'repair',
    text: 'copy the data first; or retain the volume, delete the pod, and bind a new claim to that volume',
    command: ['kubectl', 'patch', `pv/${volume}`, '-p', RETAIN],
  }
}

/** Returns a refusal, or a warning if the spec accepts the loss. */
export function claimVerdict(claim: LostClaim, accepted: AcceptedLoss | undefined): Finding {
  const { volume, storageClass } = claim
  const [name, reason] = [podName(claim), sayLostClaim(claim)]
  if (accepted?.volumes.includes(volume) || accepted?.storageClasses.includes(storageClass)) {
    const allowed = effect('warning', 'claimDeleted', name, `${reason}. acceptDataLoss allows that`)
    return withSummary(allowed, 'claims that are being deleted lose their volumes, as acceptDataLoss allows')
  }
  const accept = risky('relax', {
    text: `name ${volume} with acceptDataLoss.volumes`,
    spec: { acceptDataLoss: { volumes: [volume] } },
    risk: 'its data is lost',
  })
  return withRemedies(refusal('claimDeleted', name, reason), [keepVolume(claim), accept])
}
