import type { BatchJob, BatchNode } from '../model/batch.ts'
import { type Machine, sayPower } from '../model/machine.ts'
import { isMarked } from '../model/marks.ts'
import type { NodeChange, NodeRecord } from '../model/node.ts'
import { usualRules } from '../strategies/rules.ts'
import { clearMarksChange } from './marks.ts'
import { backToQuarantineChange } from './quarantine.ts'

export interface Undo {
  /**
   * - `restored`: the node is as it was before this batch (K1).
   * - `acted`: the change of the machine has begun. noderoll cannot undo it, but brings the node to a safe state (K2).
   * - `left`: noderoll may not change the node, for example because another rollout is changing it.
   * - `quarantined`: the node was already in quarantine and stays there.
   */
  readonly kind: 'restored' | 'acted' | 'left' | 'quarantined'
  readonly why: string
  readonly change: NodeChange | null
}

/** Restores a node if the change of its machine has not begun (K1). Keeps annotations from an earlier rollout. */
export function undo(node: NodeRecord, { token, baseline }: BatchJob): Undo {
  const { marks } = node
  const keep = (kind: Undo['kind'], why: string) => ({ kind, why, change: null })
  if (!isMarked(marks)) return keep('restored', 'noderoll did not change the node')
  const { added } = baseline
  // Without `noderoll.io/attempt`, the boot id annotation still proves that noderoll cordoned the node.
  const hasOnlyBootId = !isMarked({ ...marks, bootId: null })
  if (hasOnlyBootId && !baseline.foundMarked && added !== undefined) {
    const why =
      'noderoll returned the node to its previous state, although another client had removed the annotation noderoll.io/attempt'
    return { kind: 'restored', why, change: clearMarksChange(node, added) }
  }
  if (marks.attempt?.token !== token) return keep('left', 'another rollout is changing the node')
  if (marks.acting?.token === token)
    return keep('acted', `noderoll has already begun to ${marks.acting.act} its machine`)
  if (marks.quarantine !== null)
    return { kind: 'quarantined', why: 'the node stays in quarantine', change: backToQuarantineChange(node) }
  const foundMarked = baseline.foundMarked || marks.attempt.foundMarked === true
  if (marks.acting !== null || marks.failure !== null || foundMarked)
    return keep('left', 'the node stays cordoned, because an earlier rollout left it unfinished')
  const why = 'noderoll returned the node to its previous state'
  return { kind: 'restored', why, change: clearMarksChange(node) }
}

/** Like `undo`, for a machine without a Node. Only the state of the machine shows whether its change has begun. */
export function undoMachine(machine: Machine | null, node: BatchNode): Omit<Undo, 'change'> {
  if (machine === null) return { kind: 'left', why: 'its machine no longer exists at the provider' }
  const isUntouched = machine.operation === null && usualRules(machine).isUntouched(machine, node.was)
  const kind = isUntouched || node.how === 'start' ? 'restored' : 'acted'
  return { kind, why: sayPower('its machine', machine) }
}
