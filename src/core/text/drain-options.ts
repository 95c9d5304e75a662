// `noderoll drain` has options for these fields of a spec. A field can have its value.
const OPTIONS: Readonly<Record<string, string>> = {
  'drain.timeout': '--timeout',
  'drain.gracePeriod': '--grace-period',
  'drain.waitCompleted': '--wait-for-job',
  'drain.runOnce': '--run-once',
  'drain.skipWaitForDelete': '--skip-wait-for-delete-timeout',
  'drain.loadBalancerSettle': '--load-balancer-settle',
  'drain.barePods': '--force',
  'drain.barePods: evict': '--force',
  'drain.emptyDir: delete': '--delete-emptydir-data',
  'drainNodes.to': '--to',
  'drainNodes.soak': '--soak',
  'drainNodes.ignore': '--ignore',
  'drainNodes.selector': '--selector',
  'drainNodes.autoscaler': '--autoscaler',
  'drainNodes.acceptPending': '--accept-pending',
  'drainNodes.autoscaler: true': '--autoscaler',
  'drainNodes.acceptPending: true': '--accept-pending',
  'workloads.timeout': '--ready-timeout',
  'kubernetes.namespace': '--records-namespace',
  'kubernetes.context': '--context',
  'verify.mayLose': '--may-lose',
  'verify.testPod.image': '--test-image',
  'verify.testPod.namespace': '--test-namespace',
  acceptDataLoss: '--accept-data-loss',
  'acceptDataLoss.workloads': '--accept-data-loss',
  'acceptDataLoss.volumes': '--accept-data-loss',
}

const FIELD =
  /(?<![\w./"-])((?:drain|drainNodes|workloads|kubernetes|verify)(?:\.[a-zA-Z]+)+|acceptDataLoss(?:\.[a-zA-Z]+)?)(?![\w/-])(: [a-z]+\b)?/g
const OF_SPEC =
  /^(drain\.(skip|startFirst|unreachableWait|order|doNotDisrupt|onBlocked|volumes)|workloads\.(skip|moveBack|maxUnavailable)|verify\.(testPod|startupTaints)|kubernetes\.endpoints)/

/** For the command `noderoll drain`: names the option of each field, or says that it needs a spec. */
export function inDrainOptions(text: string): string {
  const named = (field: string): string =>
    OPTIONS[field] ?? (OF_SPEC.test(field) ? `${field} (in a spec for -f)` : field)
  return text
    .replaceAll('set verify.testPod to false', 'add --may-lose test-pod/start')
    .replace(FIELD, (whole, field: string, value = '') => OPTIONS[whole] ?? `${named(field)}${value}`)
}
