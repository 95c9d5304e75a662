import type { DeletedClaim } from '../../core/drain/volumes.ts'
import { type Finding, isRefusal, sayFinding, warning } from '../../core/findings/finding.ts'
import { claimVerdict, lostClaims, usesClaims } from '../../core/forecast/deleted-claims.ts'
import type { PodRecord } from '../../core/model/pods.ts'
import type { AcceptedLoss } from '../../core/model/spec.ts'
import { belongsToNode } from '../../core/workloads/room.ts'
import { PortError, unlessForbidden } from '../../ports/errors.ts'
import type { Reading } from '../run/reading.ts'

export const CLAIMS_UNCHECKED: Finding = warning(
  'claimsUnchecked',
  'cluster',
  'noderoll cannot see whether a claim is being deleted, because it may not read PersistentVolumeClaims',
  'Add this rule to its ClusterRole: {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [get]}',
)

/** Returns the claims of these pods that are being deleted, or null without the permission. */
export async function readDeletedClaims(
  { connections, attempt }: Reading,
  pods: readonly PodRecord[],
): Promise<DeletedClaim[] | null> {
  const claims = pods.filter(usesClaims).flatMap(({ namespace, claims }) => claims.map((name) => ({ namespace, name })))
  if (claims.length === 0) return []
  return unlessForbidden(connections.cluster.deletedClaims(claims, attempt.signal), () => null)
}

/** The last check before an eviction, because a claim can be deleted at any time. Returns the warnings. */
export async function mustKeepClaims(step: Reading, pod: PodRecord, accepted?: AcceptedLoss): Promise<string[]> {
  const deleted = await readDeletedClaims(step, [pod])
  if (deleted === null) return [sayFinding(CLAIMS_UNCHECKED)]
  if (deleted.length === 0) return []
  const [{ cluster }, { signal }] = [step.connections, step.attempt]
  const [pods, nodes] = await Promise.all([
    cluster.selectedPods({ namespace: pod.namespace, matchLabels: {}, matchExpressions: [] }, signal),
    cluster.nodes(signal),
  ])
  // Another drain can evict another user at the same moment.
  const mayEnd = (one: PodRecord): boolean =>
    one.uid === pod.uid ||
    (!belongsToNode(one) && nodes.some((node) => node.name === one.nodeName && node.unschedulable))
  const findings = lostClaims(deleted, pods, mayEnd).map((claim) => claimVerdict(claim, accepted))
  const refusal = findings.find(isRefusal)
  if (refusal) throw new PortError('refused', sayFinding(refusal))
  return findings.map(sayFinding)
}
