import type { NodeRecord } from '../model/node.ts'
import { type LabelSelector, type PodRecord, selectsLabels, tolerates } from '../model/pods.ts'

/** The rules by which a pod or a pod template chooses its nodes. */
export type Placement = Pick<PodRecord, 'nodeTerms' | 'tolerations'>

type Labels = NodeRecord['labels']

const NODE_NAME = 'metadata.name'

/** The kubelet, the cloud and storage drivers set these labels from the place, the size and the system of a machine. */
const OF_THE_MACHINE = /^(topology\.|failure-domain\.|(beta\.|node\.)?kubernetes\.io\/(instance-type|os|arch)$)/

/** Kubernetes sets these taints for conditions that pass, such as a cordon. */
const PASSING_TAINT = /^node(\.cloudprovider)?\.kubernetes\.io\//

export function isOfTheMachine(key: string): boolean {
  return OF_THE_MACHINE.test(key)
}

/** True if no other node can have this label. */
export function namesTheNode(key: string, { name, labels }: Pick<NodeRecord, 'name' | 'labels'>): boolean {
  return key === NODE_NAME || key === 'kubernetes.io/hostname' || labels[key] === name
}

export function labelsOf({ name, labels }: Pick<NodeRecord, 'name' | 'labels'>): Labels {
  return { ...labels, [NODE_NAME]: name }
}

export function selectsNode({ nodeTerms }: Placement, labels: Labels): boolean {
  return nodeTerms.length === 0 || nodeTerms.some((term) => selectsLabels(term, labels))
}

export function untolerated(placement: Placement, taints: readonly string[]): string[] {
  return taints.filter((taint) => !PASSING_TAINT.test(taint) && !tolerates(placement, taint))
}

/** Returns the keys of the labels by which a pod has chosen a node. */
export function neededKeys({ nodeTerms }: Placement, labels: Labels): string[] {
  const term = nodeTerms.find((one) => selectsLabels(one, labels))
  return term === undefined ? [] : requiredKeys(term).filter((key) => key in labels)
}

function requiredKeys({ matchLabels, matchExpressions }: LabelSelector): string[] {
  const required = matchExpressions.filter(({ operator }) => operator !== 'NotIn' && operator !== 'DoesNotExist')
  return [...new Set([...Object.keys(matchLabels), ...required.map(({ key }) => key)])]
}
