import {
  EVICT,
  missingPermission,
  neededPermissions,
  type RecordKind,
  toCreate,
} from '../../core/access/permissions.ts'
import { outOfDate } from '../../core/choice/work.ts'
import { daemonSetOf } from '../../core/drain/filters.ts'
import { type Finding, isRefusal, refusal, warning } from '../../core/findings/finding.ts'
import type { PodRecord } from '../../core/model/pods.ts'
import type { Step } from '../run/define-step.ts'
import type { PreviewInput } from './check-input.ts'

const UNCHECKED = warning(
  'permissionsUnchecked',
  'cluster',
  'noderoll could not check its permissions, because the API server refuses SelfSubjectAccessReviews',
)

/** Checks the records, and the permissions that a rollout uses after its start. Changes nothing. */
export async function checkAccess(input: PreviewInput, which: 'all' | 'required'): Promise<Finding[]> {
  const { step, spec, facts } = input
  const { cluster } = step.connections
  const { signal } = step.attempt
  const { namespace } = spec.target.kubernetes
  const findings: Finding[] = []
  for (const kind of missingRecordsOf(input)) {
    if ((await cluster.isAllowed(toCreate(kind, namespace), signal)) !== false) continue
    findings.push(
      refusal(
        'missingRecord',
        kind,
        `the ${kind} ${namespace}/noderoll does not exist, and noderoll has no permission to create it`,
        `create it from deploy/records.yaml in the namespace ${namespace}`,
      ),
    )
  }
  const changing = outOfDate({ ...facts, only: spec.only })
  const drained = new Set(changing.flatMap(({ node, need }) => (node && need.drains ? [node.name] : [])))
  for (const need of neededPermissions(spec, drained.size > 0)) {
    const isRequired = need.otherwise === undefined
    if (!isRequired && which === 'required') continue
    const isAllowed = await cluster.isAllowed(need.permission, signal)
    if (isAllowed === null) return [...findings, UNCHECKED]
    if (isAllowed || (need.permission === EVICT && !findings.some(isRefusal) && (await mayEvictFrom(step, drained))))
      continue
    findings.push(missingPermission(need))
  }
  return findings
}

export function missingRecordsOf({ facts, lease }: PreviewInput): RecordKind[] {
  const versions = { ConfigMap: facts.record.version, Lease: lease.version }
  return (['ConfigMap', 'Lease'] as const).filter((kind) => versions[kind] === null)
}

/** An administrator can grant evictions for single namespaces. True if this covers all pods of these nodes. */
async function mayEvictFrom({ connections: { cluster }, attempt }: Step, nodes: ReadonlySet<string>): Promise<boolean> {
  const namespaces = new Set<string>()
  const see = (pod: PodRecord): void => {
    if (nodes.has(pod.nodeName ?? '') && !pod.mirror && daemonSetOf(pod) === null) namespaces.add(pod.namespace)
  }
  // The cache lacks the finished pods of Jobs, which a drain also evicts.
  await cluster.searchPods({ namespace: null, selector: null, mostPods: Infinity }, see, attempt.signal)
  for (const namespace of namespaces)
    if ((await cluster.isAllowed({ ...EVICT, namespace }, attempt.signal)) === false) return false
  return namespaces.size > 0
}
