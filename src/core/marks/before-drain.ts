// Each change of the annotation `noderoll.io/before-drain`.

import { BEFORE_MARK, type BeforeDrain } from '../model/before-drain.ts'
import type { NodeChange, NodeRecord } from '../model/node.ts'

/** `kubectl uncordon` leaves the mark behind. It then says nothing about this node, or about its next cordon. */
export function beforeOf({
  beforeDrain: mark,
  unschedulable,
  cordonedAt,
  bootId,
}: NodeRecord): BeforeDrain | undefined {
  // After a crash, a person may cordon the node. It has still not passed, and may get another reboot.
  if (mark?.isOnTrial) return unschedulable ? { ...mark, bootId, isOnTrial: undefined } : mark
  return unschedulable && (!cordonedAt || (mark?.cordonedAt ?? cordonedAt) === cordonedAt) ? mark : undefined
}

/** Writes the mark together with the cordon, or with its end. */
export function withCordon(before: BeforeDrain, unschedulable: boolean): NodeChange {
  return { unschedulable, ...markChange({ ...before, cordonedAt: undefined, isOnTrial: !unschedulable || undefined }) }
}

/** Removes a mark that has gone stale. A valid one gets the time of its cordon, which Kubernetes adds a moment later. */
export function tidyBefore(node: NodeRecord): NodeChange | null {
  const mark = beforeOf(node)
  if (mark === undefined) return node.beforeDrain ? { annotations: { [BEFORE_MARK]: null } } : null
  const { unschedulable, cordonedAt } = node
  return unschedulable && cordonedAt && !mark.cordonedAt ? markChange({ ...mark, cordonedAt }) : null
}

/** Returns both changes as one. */
export function together(first: NodeChange | null, second: NodeChange | null): NodeChange | null {
  if (first === null || second === null) return first ?? second
  return { ...first, ...second, annotations: { ...first.annotations, ...second.annotations } }
}

function markChange(mark: BeforeDrain): NodeChange {
  return { annotations: { [BEFORE_MARK]: JSON.stringify(mark) } }
}
