import type { NodeRecord } from '../model/node.ts'
import { type PodRecord, podName } from '../model/pods.ts'
import { isFinished, workloadOf } from '../workloads/workload.ts'
import { labelsOf, selectsNode } from './placement.ts'

type Labels = NodeRecord['labels']

export const SIZE_LABEL_SUFFIX = 'kubernetes.io/instance-type'
/** A cloud controller writes both only for a new Node. It copies the older label to the newer one if they differ. */
const KEYS: readonly string[] = [`node.${SIZE_LABEL_SUFFIX}`, `beta.${SIZE_LABEL_SUFFIX}`]
/** These distributions write their own name instead of a size. */
const NO_SIZES: readonly string[] = ['k3s', 'rke2']

/** Returns new values for the labels that do not name this offering. */
export function sizeLabelsFor({ labels }: NodeRecord, offering: string): Labels {
  const value = offering
    .replaceAll(/[^\w.-]/g, '')
    .slice(0, 63)
    .replaceAll(/^[_.-]+|[_.-]+$/g, '')
  const stale = KEYS.filter((key) => key in labels && ![offering, ...NO_SIZES].some((one) => isSame(labels[key], one)))
  return Object.fromEntries(stale.map((key) => [key, value]))
}

/** Returns a warning with the command if noderoll must leave the new `labels` to a person. Otherwise, returns null. */
export function whyLabelsStay(
  node: NodeRecord,
  labels: Labels,
  oldOffering: string,
  pods: readonly PodRecord[],
): string | null {
  const now = labelsOf(node)
  const user = pods.find((pod) => !isFinished(pod) && selectsNode(pod, now) && !selectsNode(pod, { ...now, ...labels }))
  if (user === undefined && Object.keys(labels).every((key) => isSame(now[key], oldOffering))) return null
  const why =
    user === undefined
      ? 'it did not name the old offering. If it is wrong'
      : `${workloadOf(user) ?? `pod ${podName(user)}`} selects its old value. After you have changed that selector`
  const values = Object.entries(labels).map(([key, value]) => `${key}=${value}`)
  return `noderoll has not updated the label instance-type of ${node.name}, because ${why}, run: kubectl label node ${node.name} --overwrite ${values.join(' ')}`
}

/** A label cannot hold each character of a name such as "Medium Instance". */
function isSame(value: string | undefined, offering: string): boolean {
  const plain = (text = ''): string => text.toLowerCase().replaceAll(/[^a-z0-9]/g, '')
  return plain(value) === plain(offering)
}
