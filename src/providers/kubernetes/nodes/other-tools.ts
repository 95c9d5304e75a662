/** Other tools set these taints on a node before they stop or delete it. */
const TAINTS: Readonly<Record<string, string>> = {
  ToBeDeletedByClusterAutoscaler: 'the cluster autoscaler',
  'karpenter.sh/disrupted': 'Karpenter',
  'karpenter.sh/disruption': 'Karpenter',
  'node.cloudprovider.kubernetes.io/shutdown': 'the cloud provider',
}

/** Other tools set these annotations on a node while they update or restart it. `value` null means any value. */
const ANNOTATIONS = [
  { key: 'weave.works/kured-reboot-in-progress', value: null, tool: 'kured' },
  { key: 'machineconfiguration.openshift.io/state', value: 'Working', tool: 'the machine config operator' },
  { key: 'update.node.deckhouse.io/draining', value: null, tool: 'Deckhouse' },
]

/** The conditions of Kubernetes 1.37 for work in progress. `MaintenancePlanned` and `Drained` can last for weeks. */
const CONDITIONS = ['DrainInProgress', 'MaintenanceInProgress', 'GracefulNodeShutdownInProgress']

/** Returns the condition with which another tool announces its work on this node. Null if none. */
export function maintenanceIn(
  conditions: readonly { readonly type: string; readonly status: string }[],
): string | null {
  const found = conditions.find(({ type, status }) => status === 'True' && CONDITIONS.includes(type))
  return found === undefined ? null : `another tool (condition ${found.type})`
}

/** Returns which tool is draining, stopping or updating this node, and its taint or annotation. Null if none. */
export function otherToolAt(
  taints: readonly { readonly key: string }[],
  annotations: Readonly<Record<string, string>>,
): string | null {
  const taint = taints.find(({ key }) => Object.hasOwn(TAINTS, key))
  if (taint !== undefined) return `${TAINTS[taint.key]} (taint ${taint.key})`
  const found = ANNOTATIONS.find(
    ({ key, value }) => key in annotations && (value === null || annotations[key] === value),
  )
  return found === undefined ? null : `${found.tool} (annotation ${found.key})`
}
