import type { Choice } from '../api/workloads.ts'
import { firstNodesOf } from '../core/steering/stages.ts'

/** Keeps only the first `room` nodes of a choice. */
export function withinRoom(choice: Extract<Choice, { readonly kind: 'batch' }>, room: number): Choice {
  if (room <= 0) return { kind: 'full', until: 'oneEnds', view: choice.view }
  const batch = firstNodesOf(choice.batch, room)
  const smaller = { ...choice, batch, isHeldBack: choice.isHeldBack === true && room > batch.nodes.length }
  if (choice.workloads === undefined) return smaller
  const kept = Object.entries(choice.workloads.byNode).filter(([name]) => batch.nodes.some(({ node }) => node === name))
  return { ...smaller, workloads: { ...choice.workloads, byNode: Object.fromEntries(kept) } }
}
