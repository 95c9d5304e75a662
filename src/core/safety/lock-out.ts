import { fitsAfter } from '../capacity/packing.js'
import { autoscalerAmong } from '../capacity/shortage.js'
import { selectsPod } from '../drain/disruption-budgets.js'
import { mayBeTied, tiedPods } from '../drain/ties.js'
import { type Finding, refusal, warning, withRemedies } from '../findings/finding.js'
import type { NodeRecord } from '../model/node.js'
import { type BudgetRecord, type PodRecord, podName } from '../model/pods.js'
import { namesTheNode } from '../offer/placement.js'
import { skip } from '../remedies/for-nodes.js'
import { sayNames } from '../text/lists.js'
import { isFinished, isServing, workloadOf } from '../workloads/workload.js'
import type { PodPlace } from './self-hosting.js'

/** The parts of the cluster without which the rollout cannot end its own cordon. */
export interface Lifelines {
  readonly temporalNamespace: string | null
  /** Empty if a worker runs outside of the cluster. */
  readonly workers: readonly PodPlace[]
}

export interface LockOutFacts extends Lifelines {
  readonly nodes: readonly NodeRecord[]
  readonly pods: readonly PodRecord[]
  readonly budgets: readonly BudgetRecord[]
  /** True for a pod that the drain leaves on a machine which noderoll then turns off. */
  goesOffWithMachine(pod: PodRecord): boolean
}

/** Returns the pods that the rollout needs, and that could not run while these nodes are all cordoned. */
export function lockingPods(facts: LockOutFacts, leaving: readonly string[], room: 'asItIs' | 'ignored'): PodRecord[] {
  const isLeaving = ({ nodeName }: PodRecord): boolean => leaving.includes(nodeName ?? '')
  const serving = facts.pods.filter((pod) => isServing(pod) && mayBeTied(pod))
  const evicted = serving.filter(isLeaving)
  const others = facts.nodes.filter(({ name }) => !leaving.includes(name))
  const tied = tiedPods(evicted, others)
  const hasTwin = (pod: PodRecord): boolean =>
    serving.some((one) => !isLeaving(one) && workloadOf(one) === workloadOf(pod))
  // Replicas with their own data can be shards. Only a budget says that the others are enough.
  const isSpared = (pod: PodRecord): boolean =>
    hasTwin(pod) && (isStateless(pod) || facts.budgets.some((one) => selectsPod(one, pod) && one.desiredHealthy > 0))
  const staysDown = (pod: PodRecord): boolean =>
    tied.includes(pod) ||
    facts.goesOffWithMachine(pod) ||
    (room === 'asItIs' && lacksRoom(pod, evicted, others, facts.pods))
  const ofTemporal = evicted.filter(
    (pod) => pod.namespace === facts.temporalNamespace && !isSpared(pod) && staysDown(pod),
  )
  const isWorker = (pod: PodRecord): boolean =>
    facts.workers.some((one) => one.namespace === pod.namespace && one.pod === pod.name)
  const workers = evicted.filter((pod) => isWorker(pod) && staysDown(pod))
  const losesAllWorkers = facts.workers.every((one) => workers.some(({ name }) => name === one.pod))
  return [...new Set([...ofTemporal, ...(losesAllWorkers ? workers : [])])]
}

function isStateless({ controller, claims }: PodRecord): boolean {
  return controller?.kind === 'ReplicaSet' && claims.length === 0
}

function lacksRoom(
  pod: PodRecord,
  evicted: readonly PodRecord[],
  nodes: readonly NodeRecord[],
  pods: readonly PodRecord[],
): boolean {
  // The scheduler preempts pods with a lower priority.
  const staying = pods.filter((one) => one.priority >= pod.priority && !isFinished(one))
  const rivals = evicted.filter((one) => one !== pod && one.priority >= pod.priority)
  return !fitsAfter(rivals, pod, { nodes, pods: staying }) && autoscalerAmong(pods) === null
}

/** Returns the node that will join before this one is replaced. */
export function spareFor(node: NodeRecord): NodeRecord {
  const labels = Object.entries(node.labels).filter(([key]) => !namesTheNode(key, node))
  return { ...node, name: '', labels: Object.fromEntries(labels) }
}

export function lockOutRefusal(pods: readonly PodRecord[]): Finding {
  const nodes = [...new Set(pods.flatMap(({ nodeName }) => nodeName ?? []))].sort()
  const reason =
    `the drain of ${sayNames(nodes)} could stop this rollout forever: ${sayNames(pods.map(podName))} cannot run on another node. ` +
    'The pod would wait for the uncordon, and the uncordon needs Temporal and a worker'
  return withRemedies(refusal('locksItselfOut', sayNames(nodes), reason), [
    skip(nodes),
    {
      kind: 'relax',
      text: 'use noderoll run outside the cluster, with a kubeconfig in the spec and without a Temporal address. It brings its own server',
    },
    { kind: 'relax', text: 'if its other replicas are enough, say so with a PodDisruptionBudget' },
  ])
}

/** noderoll cannot know what else Temporal needs, such as a database in another namespace. */
export function temporalInsideWarning(namespace: string, tied: readonly PodRecord[]): Finding {
  const reason = `Temporal runs in this cluster (namespace ${namespace}), and these pods are down until the rollout uncordons their nodes: ${sayNames(tied.map(podName))}`
  return warning(
    'temporalMayNeedTiedPods',
    'cluster',
    reason,
    'If Temporal needs one of them, add its node to skipNodes',
  )
}
