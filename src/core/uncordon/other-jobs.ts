import { drainMarkOf } from '../model/drain-mark.ts'
import { isMarked } from '../model/marks.ts'
import type { NodeRecord } from '../model/node.ts'

/** An uncordon takes no lock, because a drain that holds it may wait for this very node. So each write asks here. */
export function whyNotFree(node: NodeRecord): string | null {
  const state = drainMarkOf(node)?.state
  if (node.noticeMark) return `${node.name} is cordoned for an announced maintenance, and returns by itself afterwards`
  return isMarked(node.marks) || state === 'closed' || state === 'empty'
    ? `another job of noderoll has not finished ${node.name}; to see that job, run: noderoll status --file SPEC`
    : null
}
