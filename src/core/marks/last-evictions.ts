import { type MarkAfterDrain, returningOf, withLastEvictions } from '../drain/returning.ts'
import { union } from '../model/change.ts'
import type { NodeChange, NodeRecord } from '../model/node.ts'
import type { PodRecord } from '../model/pods.ts'
import { attemptAnnotation, MARK_KEYS } from './marks.ts'

/** noderoll cannot read a much longer annotation. */
const LONGEST_MARK = 7_000

/** Records that these pods are the last ones of their controllers that the batch evicts from the node. */
export function lastEvictionsChange(
  { marks: { attempt } }: NodeRecord,
  token: string,
  pods: readonly PodRecord[],
): NodeChange | null {
  if (attempt?.token !== token) return null
  return changeTo({ ...attempt, returning: withLastEvictions(returningOf(attempt), pods) })
}

/** Records that an undo leaves these pods on the node. */
export function stayingChange(
  { marks: { attempt } }: NodeRecord,
  token: string,
  pods: readonly PodRecord[],
): NodeChange | null {
  if (attempt?.token !== token) return null
  const [all, ready] = [pods.map(({ uid }) => uid), pods.flatMap((pod) => (pod.ready ? pod.uid : []))]
  const { staying = [], stayingReady = [] } = attempt
  return changeTo({ ...attempt, staying: union(staying, all), stayingReady: union(stayingReady, ready) })
}

function changeTo(next: MarkAfterDrain): NodeChange | null {
  const mark = attemptAnnotation(next)
  return mark.length > LONGEST_MARK ? null : { annotations: { [MARK_KEYS.attempt]: mark } }
}
