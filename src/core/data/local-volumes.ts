import type { VolumeRecord } from '../drain/volumes.ts'
import { type LabelSelector, type PodRecord, podName, selectsLabels } from '../model/pods.ts'

const HOSTNAME = 'kubernetes.io/hostname'
/** Keys by which drivers name a node, such as `topology.topolvm.io/node` and `openebs.io/nodename`. */
const NAMES_A_NODE = /^metadata\.name$|[/.-](node|host)-?(name|id)?$/i

/** The node of a machine. `labels` is null if the Node object does not exist. */
export interface VolumeHost {
  readonly name: string
  readonly labels: Readonly<Record<string, string>> | null
}

/** True if the volume is on a node's disk, but only its pods show on which node. */
export function hasUnknownNode({ holdsData, isNodePath, nodeTerms }: VolumeRecord): boolean {
  return holdsData && isNodePath && nodeTerms.length === 0
}

/** Returns the volumes with data on the disks of this node. `pods` must include those that use `hasUnknownNode` volumes. */
export function volumesOn(
  host: VolumeHost,
  volumes: readonly VolumeRecord[],
  pods: readonly PodRecord[],
): VolumeRecord[] {
  const here = pods.filter(({ nodeName }) => nodeName === host.name)
  const used = new Set(here.flatMap(({ namespace, claims }) => claims.map((name) => podName({ namespace, name }))))
  const names = [host.name, host.labels?.[HOSTNAME]]
  const labels: Record<string, string> = { ...host.labels, 'metadata.name': host.name }
  // One requirement is enough: the data stays on the node even if its other labels no longer match.
  const namesHost = ({ matchExpressions }: LabelSelector): boolean =>
    matchExpressions.some(
      ({ key, operator, values }) =>
        operator === 'In' &&
        values.some((value) => names.includes(value) || (value === labels[key] && NAMES_A_NODE.test(key))),
    )
  return volumes.filter((volume) => {
    const { claim, holdsData, isNodePath, nodeTerms } = volume
    if (hasUnknownNode(volume)) return claim !== null && used.has(podName(claim))
    return holdsData && nodeTerms.some((term) => namesHost(term) || (isNodePath && selectsLabels(term, labels)))
  })
}

export function sayVolume({ name, claim }: VolumeRecord): string {
  return claim === null ? name : `${name} (claim ${podName(claim)})`
}
