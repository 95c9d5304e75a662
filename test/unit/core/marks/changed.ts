import {
  actingAnnotation,
  attemptAnnotation,
  failureAnnotation,
  MARK_KEYS,
  quarantineAnnotation,
} from '../../../../src/core/marks/marks.ts'
import type { Marks } from '../../../../src/core/model/marks.ts'
import type { NodeChange, NodeRecord } from '../../../../src/core/model/node.ts'
import { parseMarks } from '../../../../src/providers/kubernetes/nodes/mark-data.ts'

/** Applies a change to the node. Returns the node as the API server would return it. */
export function changed(node: NodeRecord, { unschedulable, labels, annotations }: NodeChange): NodeRecord {
  const all = merged({ ...node.annotations, ...annotationsOf(node.marks) }, annotations)
  const isMark = (key: string) => (Object.values(MARK_KEYS) as string[]).includes(key)
  return {
    ...node,
    unschedulable: unschedulable ?? node.unschedulable,
    labels: merged(node.labels, labels),
    annotations: Object.fromEntries(Object.entries(all).filter(([key]) => !isMark(key))),
    marks: parseMarks(all),
  }
}

/** Applies `next.change` to the node and returns the result. Throws an error if `next.change` is missing. */
export function changedBy(node: NodeRecord, next: { kind: string; change?: NodeChange }): NodeRecord {
  if (next.change === undefined) throw new Error(`expected a change, not ${JSON.stringify(next)}`)
  return changed(node, next.change)
}

function annotationsOf({ bootId, attempt, acting, failure, quarantine }: Marks): Record<string, string> {
  return {
    ...(bootId === null ? {} : { [MARK_KEYS.bootId]: bootId }),
    ...(attempt === null ? {} : { [MARK_KEYS.attempt]: attemptAnnotation(attempt) }),
    ...(acting === null ? {} : { [MARK_KEYS.acting]: actingAnnotation(acting) }),
    ...(failure === null ? {} : { [MARK_KEYS.failure]: failureAnnotation(failure) }),
    ...(quarantine === null ? {} : { [MARK_KEYS.quarantine]: quarantineAnnotation(quarantine) }),
  }
}

function merged(
  values: Readonly<Record<string, string>>,
  change: Readonly<Record<string, string | null>> = {},
): Record<string, string> {
  const all = Object.entries({ ...values, ...change })
  return Object.fromEntries(all.filter((entry): entry is [string, string] => entry[1] !== null))
}
