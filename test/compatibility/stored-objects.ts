import { reattachChange } from '../../src/core/drain/detached.ts'
import { unmarkSpareChange } from '../../src/core/groups/spare-mark.ts'
import { releaseCanaryChange } from '../../src/core/marks/canary.ts'
import { endChange } from '../../src/core/marks/drain.ts'
import type { PodRecord } from '../../src/core/model/pods.ts'
import { readNode } from '../../src/providers/kubernetes/nodes/node-record.ts'
import type { WirePod } from '../../src/providers/kubernetes/pods/pod-record.ts'
import { stoppedAtMsOf } from '../../src/providers/kubernetes/pods/pod-stop.ts'
import { drainRecordOf } from '../../src/providers/kubernetes/records/drain-data.ts'
import { LEASE } from '../../src/providers/kubernetes/records/lease.ts'
import { type Data, recordOf } from '../../src/providers/kubernetes/records/record-data.ts'

/** What a release wrote to the ConfigMap, the Lease, the Nodes and the pods. */
export interface StoredObjects {
  readonly data: Data
  readonly lease: { readonly holderIdentity: string }
  readonly leaseAnnotations?: Data
  /** The spec of the Lease `noderoll-last-patch`. Only the alerts of users read it. */
  readonly lastPatch?: object
  readonly annotations: readonly Data[]
  /** Of the same nodes as `annotations`. */
  readonly taints?: readonly object[][]
  readonly pods?: readonly Pick<PodRecord, 'labels' | 'annotations'>[]
  readonly stoppedPods?: readonly Pick<WirePod, 'metadata' | 'spec'>[]
}

const CURRENT = {
  recordOf,
  drainRecordOf,
  endChange,
  readNode,
  unmarkSpareChange,
  reattachChange,
  releaseCanaryChange,
  stoppedAtMsOf,
  LEASE,
}
export type Readers = typeof CURRENT

/** Returns what one version of noderoll reads from the objects, and how it would remove its marks. */
export function readingOf(stored: StoredObjects, readers: Readers = CURRENT) {
  const { data, lease, leaseAnnotations, annotations: all, pods = [], stoppedPods = [] } = stored
  const nodes = all.map((annotations, at) =>
    readers.readNode({
      metadata: { name: 'w-1', uid: 'w-1', resourceVersion: '1', annotations },
      spec: { taints: stored.taints?.[at] },
    }),
  )
  return {
    record: readers.recordOf(data, 'the record'),
    ...(data.drain && { drains: readers.drainRecordOf(data, 'the record') }),
    drainCleanups: nodes.flatMap((node) => readers.endChange(node, 'forgotten') ?? []),
    lock: readers.LEASE.valueIn({ metadata: { annotations: leaseAnnotations }, spec: lease }, 'the Lease'),
    marks: nodes.map(({ marks }) => marks),
    avoided: nodes.map(({ isAvoided }) => isAvoided === true),
    claims: nodes.flatMap(({ claims }) => (claims ? [claims] : [])),
    noticeMarks: nodes.flatMap(({ noticeMark }) => noticeMark ?? []),
    spareCleanups: nodes.flatMap((node) => readers.unmarkSpareChange(node) ?? []),
    canaryCleanups: nodes.flatMap((node) => readers.releaseCanaryChange(node) ?? []),
    podStops: stoppedPods.map(({ metadata, spec }) => readers.stoppedAtMsOf(metadata, spec?.activeDeadlineSeconds)),
    podCleanups: pods.map((pod) => readers.reattachChange(pod as PodRecord)),
  }
}
