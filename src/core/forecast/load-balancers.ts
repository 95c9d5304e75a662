import type { ExternalService } from '../drain/routes.ts'
import { impact } from '../findings/effects.ts'
import { type Finding, note } from '../findings/finding.ts'
import { EXCLUDE_FROM_LOAD_BALANCERS, type NodeRecord } from '../model/node.ts'
import { podName } from '../model/pods.ts'
import type { DrainPolicy } from '../model/spec.ts'
import { sayNames } from '../text/lists.ts'

export const BALANCERS_UNCHECKED: Finding = note(
  'loadBalancersUnchecked',
  'cluster',
  'noderoll did not check whether load balancers need drain.loadBalancerSettle, because it may not list services',
  'Add this rule to its ClusterRole: {apiGroups: [""], resources: [services], verbs: [list]}',
)

export const ROUTES_UNCHECKED: Finding = {
  ...BALANCERS_UNCHECKED,
  reason:
    'noderoll took nodes out of their load balancers without a check for pods that need them, because it may not list services',
}

/** True if a load balancer could use one of these nodes, and their drains would not wait for it. */
export function mayCutOffBalancers(
  drained: readonly NodeRecord[],
  { loadBalancerSettleSeconds }: DrainPolicy,
): boolean {
  return loadBalancerSettleSeconds === 0 && drained.some(({ labels }) => !(EXCLUDE_FROM_LOAD_BALANCERS in labels))
}

export function settleAdvice(external: readonly ExternalService[]): Finding[] {
  const services = external.filter(({ hasBalancer }) => hasBalancer).map(podName)
  if (services.length === 0) return []
  return [
    impact(
      'loadBalancer',
      sayNames(services),
      `a load balancer can still send requests to a node that noderoll drains (Service ${sayNames(services)})`,
      'Set drain.loadBalancerSettle to the time that it needs to remove a node, for example 60s',
    ),
  ]
}
