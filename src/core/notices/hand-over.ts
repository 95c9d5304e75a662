import type { Added, NoticeMark } from '../model/marks.ts'
import type { NodeChange, NodeRecord } from '../model/node.ts'
import { NOTICE_MARK } from '../model/notice.ts'

export function noticeAnnotation(mark: NoticeMark | null): Readonly<Record<string, string | null>> {
  return { [NOTICE_MARK]: mark === null ? null : JSON.stringify(mark) }
}

export function bothAdded(one: Added, other: Added): Added {
  return { labels: { ...one.labels, ...other.labels }, annotations: { ...one.annotations, ...other.annotations } }
}

/** Passes the cordon and the labels of a rollout to the node's notices. Null if no notice needs them. */
export function handOverToNotice(
  { marks, noticeMark }: Pick<NodeRecord, 'marks' | 'noticeMark'>,
  added: Added,
): NodeChange['annotations'] | null {
  if (noticeMark === undefined || noticeMark.notices.every(({ isOfRollout }) => isOfRollout)) return null
  const ownsCordon = noticeMark.ownsCordon || marks.bootId !== null
  return noticeAnnotation({ ...noticeMark, ownsCordon, added: bothAdded(noticeMark.added, added) })
}
