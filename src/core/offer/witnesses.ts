import type { NodeRecord } from '../model/node.ts'
import type { ClusterDns, PodCheck } from '../model/test-pod.ts'
import { NEEDS_DNS_POD, runsLinux } from './pod-checks.ts'

/** One node alone may have a fault of its own. */
const WITNESSES = 2

export interface Bystanders {
  /** The healthy nodes that the change has not reached, the most similar first. */
  readonly unchanged: readonly NodeRecord[]
  readonly hasChangedApiServer: boolean
  readonly dns: ClusterDns
}

/** Returns the nodes on which these checks can fail only for another reason than the change. */
export function witnessesOf(
  failed: readonly PodCheck[],
  { unchanged, hasChangedApiServer, dns }: Bystanders,
): string[] {
  if (failed.includes('api') && hasChangedApiServer) return []
  const names = new Set(unchanged.filter(runsLinux).map(({ name }) => name))
  const needsTarget = failed.some((check) => NEEDS_DNS_POD.includes(check))
  const hasUnchangedTarget = (name: string): boolean =>
    dns.pods.some(({ node, address }) => address !== undefined && node !== name && names.has(node))
  return [...names].filter((name) => !needsTarget || hasUnchangedTarget(name)).slice(0, WITNESSES)
}
