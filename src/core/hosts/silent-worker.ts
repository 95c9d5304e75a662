import { isMarked } from '../model/marks.ts'
import type { Member } from '../model/member.ts'
import { serversOn } from './servers.ts'

/**
 * True for a worker host that noderoll cannot read, and that the change has not touched. It counts like a Node that is
 * not Ready.
 */
export function isSilentWorker(member: Member): boolean {
  const { machine, node, reach } = member
  if (machine.host?.role !== 'worker' || machine.power !== 'unknown' || node === null) return false
  return reach === undefined && !isMarked(node.marks) && Object.keys(serversOn(member)).length === 0
}
