import { isExcluded } from '../drain/routes.ts'
import type { Added } from '../model/marks.ts'
import { EXCLUDE_FROM_LOAD_BALANCERS, type NodeChange, type NodeRecord } from '../model/node.ts'
import { noticeAnnotation } from '../notices/hand-over.ts'
import { priors } from './additions.ts'
import { attemptAnnotation, MARK_KEYS } from './marks.ts'

export const EXCLUDED: Readonly<Record<string, string>> = { [EXCLUDE_FROM_LOAD_BALANCERS]: '' }

/** Takes a node of this batch out of its load balancers, or returns it to them unless it has a notice. */
export function exclusionForBatch(node: NodeRecord, token: string, exclude: boolean): NodeChange | null {
  const { attempt } = node.marks
  if (attempt?.token !== token || isExcluded(node) === exclude) return null
  if (!exclude) return node.noticeMark === undefined ? withoutOwnLabel(node, attempt.added) : null
  const mark = attemptAnnotation({ ...attempt, added: withLabel(attempt.added) })
  return { labels: EXCLUDED, annotations: { [MARK_KEYS.attempt]: mark } }
}

/** The same for a notice. The node stays out if a rollout or another notice may need that. */
export function exclusionForNotice(node: NodeRecord, exclude: boolean): NodeChange | null {
  const { noticeMark: mark, marks } = node
  if (mark === undefined || isExcluded(node) === exclude) return null
  if (!exclude) return marks.attempt === null && mark.notices.length === 1 ? withoutOwnLabel(node, mark.added) : null
  return { labels: EXCLUDED, annotations: noticeAnnotation({ ...mark, added: withLabel(mark.added) }) }
}

function withLabel(added: Added): Added {
  return { ...added, labels: { [EXCLUDE_FROM_LOAD_BALANCERS]: null } }
}

function withoutOwnLabel(node: NodeRecord, added: Added): NodeChange | null {
  const { labels } = priors(node, added)
  return EXCLUDE_FROM_LOAD_BALANCERS in labels ? { labels, annotations: {} } : null
}
