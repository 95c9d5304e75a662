import type { PodRecord } from '../model/pods.ts'
import { namespacesOf } from '../model/pods.ts'
import { isServing } from './pod-health.ts'
import type { PodLookup } from './pod-lookup.ts'
import { isOfOperator, workloadOf } from './workload.ts'

/** For example `role` (Patroni), `spilo-role` (Zalando) and `cnpg.io/instanceRole` (CloudNativePG). */
const ROLE_LABEL = /role$/i
const PRIMARY_ROLES = ['master', 'primary', 'leader']

export function isRoleLabel(key: string): boolean {
  return ROLE_LABEL.test(key)
}

export function isPrimary(pod: PodRecord): boolean {
  return hasRole(pod, PRIMARY_ROLES)
}

/** Returns the pods whose eviction causes a failover. If all pods of a workload have the label, it names no leader. */
export function primariesIn(pods: PodLookup): PodRecord[] {
  const withRole = pods.where((pod) => isPrimary(pod) || hasRole(pod, ['replica']))
  const withReplicas = namespacesOf(withRole.filter((pod) => !isPrimary(pod)))
  const hasReplica = (pod: PodRecord): boolean => {
    const siblings = pods.of(workloadOf(pod) ?? '')
    // Crunchy's operator has one StatefulSet for each instance.
    const isOneInstance = siblings.length === 1 && !isOfOperator(workloadOf(pod) ?? '')
    return isOneInstance ? withReplicas.includes(pod.namespace) : !siblings.every(isPrimary)
  }
  return withRole.filter((pod) => isPrimary(pod) && isServing(pod) && hasReplica(pod))
}

function hasRole({ claims, labels }: PodRecord, roles: readonly string[]): boolean {
  return (
    claims.length > 0 &&
    Object.entries(labels).some(([key, value]) => isRoleLabel(key) && roles.includes(value.toLowerCase()))
  )
}
