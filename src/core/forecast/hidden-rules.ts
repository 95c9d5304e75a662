import { isDetached } from '../drain/detached.ts'
import { servedWorkload } from '../drain/left-down.ts'
import type { NodeRecord } from '../model/node.ts'
import type { PodRecord, Toleration } from '../model/pods.ts'
import { SCRATCH_MARK } from '../model/scratch.ts'
import type { WorkloadId } from '../model/workload-state.ts'
import type { Workload } from '../workloads/workload.ts'

const OS = 'kubernetes.io/os'
const NODE_NAME = 'metadata.name'
const EVERY_TAINT: Toleration = { key: '', operator: 'Exists', value: '', effect: '' }

/** What only the workload shows about its next pods. */
export interface WorkloadRules extends Pick<Workload, 'runsAlone' | 'scratch'> {
  readonly id: WorkloadId
  /** That of the pod template. */
  readonly nodeName?: string
}

/** Adds the rules that bind the successor of a pod, although the pod itself does not show them. */
export function withHiddenRules(
  pods: readonly PodRecord[],
  nodes: readonly NodeRecord[],
  workloads: readonly WorkloadRules[],
): readonly PodRecord[] {
  const rules = new Map(
    workloads.flatMap((one) => (one.nodeName || one.runsAlone || one.scratch ? [[one.id, one]] : [])),
  )
  const withRules = (pod: PodRecord): PodRecord => {
    const own = rules.get(servedWorkload(pod) ?? '')
    return withRulesOf(own?.nodeName === undefined ? pod : boundToNode(pod, own.nodeName), own)
  }
  return onOwnSystem(rules.size === 0 ? pods : pods.map(withRules), nodes)
}

/** Adds what the workload of a pod says about its end. */
export function withRulesOf(pod: PodRecord, workload: Omit<WorkloadRules, 'id'> | null | undefined): PodRecord {
  const { runsAlone, scratch } = workload ?? {}
  const folders = [pod.annotations[SCRATCH_MARK] ?? [], scratch].flat().join()
  const marked = scratch ? { ...pod, annotations: { ...pod.annotations, [SCRATCH_MARK]: folders } } : pod
  return runsAlone && !isDetached(pod) ? { ...marked, runsAlone } : marked
}

/** For the pod of a template with `nodeName`. It passes the scheduler by, and so also each cordon. */
export function boundToNode(pod: PodRecord, nodeName: string): PodRecord {
  const nodeTerms = [{ matchLabels: { [NODE_NAME]: nodeName }, matchExpressions: [] }]
  return { ...pod, nodeTerms, tolerations: [EVERY_TAINT] }
}

/** Only `boundToNode` makes such a term. A node affinity names a node in an expression. */
export function setsNodeName({ nodeTerms }: PodRecord): boolean {
  return nodeTerms.some(({ matchLabels }) => NODE_NAME in matchLabels)
}

/** The scheduler gives a Windows node to a Linux pod without a selector, but the pod cannot start there. */
function onOwnSystem(pods: readonly PodRecord[], nodes: readonly NodeRecord[]): readonly PodRecord[] {
  const systems = new Map(nodes.map(({ name, labels }) => [name, labels[OS]]))
  if (![...systems.values()].includes('windows')) return pods
  return pods.map((pod) => {
    const system = systems.get(pod.nodeName ?? '')
    if (system === undefined) return pod
    const terms = pod.nodeTerms.length > 0 ? pod.nodeTerms : [{ matchLabels: {}, matchExpressions: [] }]
    return { ...pod, nodeTerms: terms.map((one) => ({ ...one, matchLabels: { ...one.matchLabels, [OS]: system } })) }
  })
}
