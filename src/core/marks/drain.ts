// Each change of the annotation `noderoll.io/drain`. It owns the cordon of a drain, and the protection from scale-down.

import {
  DRAIN_MARK,
  type DrainMark,
  drainMarkOf,
  FILES_MARK,
  filesLeftOn,
  isKeptForDoubt,
} from '../model/drain-mark.ts'
import { isMarked } from '../model/marks.ts'
import type { NodeChange, NodeRecord } from '../model/node.ts'
import { bounded } from '../text/lists.ts'
import { additions, priors } from './additions.ts'
import { clearMarksChange } from './marks.ts'

/**
 * - `done`: the node stays cordoned, and keeps only what its uncordon needs.
 * - `doubted`: it stays cordoned and protected.
 * - `stopped`: a maintenance keeps only its emptied nodes. A move returns all, and protects them as its way back.
 * - `reopened`: as `stopped`, but a maintenance returns all, so that failing pods can move back.
 * - `forgotten`: as `stopped`, but it ends the protection. For what an earlier job has left.
 */
export type DrainEnd = 'done' | 'doubted' | 'stopped' | 'reopened' | 'forgotten'

/** No pod may move from one selected node to the next, and no autoscaler may delete the way back. */
export function closeChange(
  node: NodeRecord,
  isMove: boolean,
  isFirst: boolean,
  files: readonly string[] = [],
): NodeChange | null {
  const earlier = drainMarkOf(node)
  if (!isFirst && earlier !== null && node.unschedulable) return null
  const ownsCordon = !node.unschedulable || earlier?.ownsCordon === true
  return { unschedulable: true, annotations: withMark(node, { state: 'closed', ownsCordon, isMove }, files) }
}

/** Also returns the node to its load balancers, because `kubectl uncordon` would not. */
export function emptyChange(node: NodeRecord): NodeChange {
  const { ownsCordon = false, isMove = false } = drainMarkOf(node) ?? {}
  const { labels = {}, annotations } = clearMarksChange(node)
  const mark = withMark(node, { state: 'empty', ownsCordon: ownsCordon || node.marks.bootId !== null, isMove })
  return { labels, annotations: { ...annotations, ...mark } }
}

export function endChange(node: NodeRecord, end: DrainEnd): NodeChange | null {
  const mark = drainMarkOf(node)
  if (mark === null) return null
  const { state, ownsCordon, isMove } = mark
  const isKept = state === 'moved' || (state === 'empty' && !isMove && end !== 'reopened')
  const staysCordoned = end === 'done' || end === 'doubted' || isKept
  // The cordon of a rollout or a notice outlasts that of the drain.
  const isNeededByOthers = isLeftByRollout(node) || node.noticeMark !== undefined
  const cordon = ownsCordon && !staysCordoned && !isNeededByOthers && { unschedulable: false }
  const ofTurn = isMarked(node.marks) && !isLeftByRollout(node) ? clearMarksChange(node) : {}
  const kept = end === 'doubted' || ((end === 'stopped' || end === 'reopened') && isMove)
  // Only an all-clear, or a release after the doubt has been shown, says that the files do not matter.
  const isDismissed = end === 'done' ? isMove : isKeptForDoubt(node)
  const files =
    isDismissed && FILES_MARK in node.annotations ? { [FILES_MARK]: null } : isDismissed ? {} : withFiles(node)
  const own = kept
    ? withMark(node, { state: staysCordoned ? 'moved' : 'open', ownsCordon: ownsCordon && staysCordoned, isMove })
    : { ...priors(node, { labels: {}, annotations: mark.priors }).annotations, ...files, [DRAIN_MARK]: null }
  return { ...ofTurn, ...cordon, annotations: { ...ofTurn.annotations, ...own } }
}

/** True if this end leaves the node empty and cordoned. A release is how the user gives up the old nodes of a move. */
export function isLeftEmpty(node: NodeRecord, end: DrainEnd): boolean {
  const mark = drainMarkOf(node)
  if (end === 'done') return mark !== null
  const isEmpty = node.unschedulable && (mark?.state === 'empty' || mark?.state === 'moved')
  return isEmpty && !mark?.isMove && (end === 'stopped' || end === 'forgotten')
}

/** True if the usual marks of this node are not those of a drain, which never changes a machine. */
export function isLeftByRollout(node: NodeRecord): boolean {
  const { acting, failure, quarantine, unreadable } = node.marks
  const hasGoneFurther = (acting ?? failure ?? quarantine) !== null || unreadable.length > 0
  return hasGoneFurther || (isMarked(node.marks) && drainMarkOf(node)?.state !== 'closed')
}

function withMark(
  node: NodeRecord,
  mark: Omit<DrainMark, 'priors'>,
  files: readonly string[] = [],
): Record<string, string | null> {
  const earlier = drainMarkOf(node)
  const { added, values } = additions(node, { labels: {}, annotations: earlier?.priors ?? {} })
  // While the node stays cordoned, the pods that own those files are gone.
  const hadFiles = node.unschedulable && earlier?.hasFiles === true
  const hasFiles = (!mark.isMove && (files.length > 0 || hadFiles)) || undefined
  return {
    ...values.annotations,
    ...withFiles(node, mark.isMove ? files : []),
    [DRAIN_MARK]: JSON.stringify({ ...mark, hasFiles, priors: added.annotations }),
  }
}

function withFiles(node: NodeRecord, more: readonly string[] = []): Record<string, string> {
  const files = bounded([...new Set([...filesLeftOn(node), ...more])])
  return files.length > 0 ? { [FILES_MARK]: JSON.stringify({ files }) } : {}
}
