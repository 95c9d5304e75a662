import type { NodeChange, NodeRecord } from '../model/node.ts'

/** Its value is the earlier value of `SCALE_DOWN_DISABLED`, and empty if the node had none. */
export const SPARE_MARK = 'noderoll.io/spare'

const SCALE_DOWN_DISABLED = 'cluster-autoscaler.kubernetes.io/scale-down-disabled'

type Annotated = Pick<NodeRecord, 'annotations'>

/** Keeps cluster-autoscaler from deleting a new node while it is empty (B54). Null if the node is already protected. */
export function markSpareChange({ annotations }: Annotated): NodeChange | null {
  const before = annotations[SCALE_DOWN_DISABLED]
  return before === 'true' ? null : { annotations: { [SCALE_DOWN_DISABLED]: 'true', [SPARE_MARK]: before ?? '' } }
}

/** Undoes `markSpareChange`. A value that another client has written since then stays. */
export function unmarkSpareChange({ annotations }: Annotated): NodeChange | null {
  const before = annotations[SPARE_MARK]
  if (before === undefined) return null
  const restored = annotations[SCALE_DOWN_DISABLED] === 'true' && { [SCALE_DOWN_DISABLED]: before || null }
  return { annotations: { ...restored, [SPARE_MARK]: null } }
}
