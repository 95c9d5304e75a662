import { EVICT, neededPermissions, type RecordKind, sayMissing, toCreate } from '../../core/access/permissions.js'
import { outOfDate } from '../../core/choice/work.js'
import { daemonSetOf } from '../../core/drain/filters.js'
import type { PodRecord } from '../../core/pods.js'
import type { RolloutSpec } from '../../core/spec.js'
import type { LeaseRecord, Versioned } from '../../ports/records.js'
import type { Step } from '../run/define-step.js'
import type { ClusterFacts } from './facts.js'

export interface Access {
  readonly refusals: readonly string[]
  readonly warnings: readonly string[]
  readonly missingRecords: readonly RecordKind[]
}

const MOST_PODS = 20_000
const UNCHECKED = 'noderoll could not check its permissions, because the API server refuses SelfSubjectAccessReviews'

/** Checks the records, and the permissions that a rollout uses after its start. Changes nothing. */
export async function checkAccess(
  step: Step,
  spec: RolloutSpec,
  facts: ClusterFacts,
  lease: Versioned<LeaseRecord>,
  which: 'all' | 'required',
): Promise<Access> {
  const { cluster } = step.connections
  const { signal } = step.attempt
  const { namespace } = spec.target.kubernetes
  const versions = { ConfigMap: facts.record.version, Lease: lease.version }
  const missingRecords = (['ConfigMap', 'Lease'] as const).filter((kind) => versions[kind] === null)
  const refusals: string[] = []
  const warnings: string[] = []
  for (const kind of missingRecords) {
    if ((await cluster.isAllowed(toCreate(kind, namespace), signal)) !== false) continue
    refusals.push(
      `the ${kind} ${namespace}/noderoll does not exist, and noderoll has no permission to create it; create it from deploy/records.yaml in the namespace ${namespace}`,
    )
  }
  const changing = outOfDate({ ...facts, only: spec.only })
  const drained = new Set(changing.flatMap(({ node, need }) => (node && need.drains ? [node.name] : [])))
  for (const need of neededPermissions(spec, drained.size > 0)) {
    const isRequired = need.otherwise === undefined
    if (!isRequired && which === 'required') continue
    const isAllowed = await cluster.isAllowed(need.permission, signal)
    if (isAllowed === null) return { refusals, warnings: [...warnings, UNCHECKED], missingRecords }
    if (isAllowed || (need.permission === EVICT && refusals.length === 0 && (await mayEvictFrom(step, drained))))
      continue
    const problems = isRequired ? refusals : warnings
    problems.push(sayMissing(need))
  }
  return { refusals, warnings, missingRecords }
}

/** An administrator can grant evictions for single namespaces. True if this covers all pods of these nodes. */
async function mayEvictFrom({ connections: { cluster }, attempt }: Step, nodes: ReadonlySet<string>): Promise<boolean> {
  const namespaces = new Set<string>()
  const see = (pod: PodRecord): void => {
    if (nodes.has(pod.nodeName ?? '') && !pod.mirror && daemonSetOf(pod) === null) namespaces.add(pod.namespace)
  }
  await cluster.searchPods({ namespace: null, selector: null, mostPods: MOST_PODS }, see, attempt.signal)
  for (const namespace of namespaces)
    if ((await cluster.isAllowed({ ...EVICT, namespace }, attempt.signal)) === false) return false
  return namespaces.size > 0
}
