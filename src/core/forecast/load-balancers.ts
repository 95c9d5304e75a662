import { defaultSettleSeconds, needsSettle } from '../drain/balancer-turn.ts'
import type { ExternalService } from '../drain/routes.ts'
import { impact } from '../findings/effects.ts'
import { type Finding, note } from '../findings/finding.ts'
import { type PodRecord, podName } from '../model/pods.ts'
import type { RolloutSpec } from '../model/spec.ts'
import { sayNames } from '../text/lists.ts'

export const BALANCERS_UNCHECKED: Finding = note(
  'loadBalancersUnchecked',
  'cluster',
  'noderoll will not wait for load balancers, because it may not list services',
  'Add this rule to its ClusterRole: {apiGroups: [""], resources: [services], verbs: [list]}',
)

export const ROUTES_UNCHECKED: Finding = {
  ...BALANCERS_UNCHECKED,
  reason:
    'noderoll took nodes out of their load balancers without a check for pods that need them, because it may not list services',
}

/** Names the default wait, and the Services that it cannot protect. `pods` are those of the drained nodes. */
export function settleFindings(
  external: readonly ExternalService[],
  pods: readonly PodRecord[],
  { drain, job }: Pick<RolloutSpec, 'drain' | 'job'>,
): Finding[] {
  const [stops, seconds] = [job?.drain === undefined, defaultSettleSeconds(drain.timeoutSeconds)]
  const awaited = external.filter((one) => pods.some((pod) => needsSettle(one, pod, stops)))
  const exposed = external.filter((one) => stops && one.hasBalancer && !(one.isLocal && one.selector))
  const line = (services: readonly ExternalService[], does: string, remedy?: string): Finding[] => {
    const names = sayNames(services.map(podName))
    return services.length === 0 ? [] : [impact('loadBalancer', names, `${does} Service ${names}`, remedy)]
  }
  return [
    ...line(awaited, `load balancers get up to ${seconds} s to stop using each node with a pod of`),
    ...line(exposed, 'any node that stops can lose requests for', 'To wait on each node, set drain.loadBalancerSettle'),
  ]
}
