import { unsettled } from '../cluster/quorum.ts'
import type { How } from '../model/batch.ts'
import { baselineBootId, isMarked, type Marks, type QuarantineMark } from '../model/marks.ts'
import type { Member } from '../model/member.ts'
import type { NodeRecord } from '../model/node.ts'

/** How to recover a node that is stopped or that an earlier rollout left unfinished (CKS-11, CKS-22). */
export type NodeRecovery =
  | { readonly kind: 'none' }
  /** The machine is still changing: check it again later. */
  | { readonly kind: 'wait'; readonly why: string }
  | { readonly kind: 'do'; readonly how: How; readonly why: string }
  /** noderoll does not change the node. An administrator must decide what to do. */
  | { readonly kind: 'leave'; readonly why: string }

export interface RecoveryOptions {
  readonly differs: boolean
  readonly startStopped: boolean
  /** False if this rollout excludes the pool. noderoll then only finishes the changes of earlier rollouts (CKS-29). */
  readonly rolled?: boolean
}

/** Decides how to recover a node. A running node without noderoll's annotations needs no recovery. */
export function recoveryOf(member: Member, options: RecoveryOptions): NodeRecovery {
  const { machine, node } = member
  const marked = node !== null && isMarked(node.marks)
  if (node !== null && node.marks.unreadable.length > 0) return { kind: 'leave', why: sayUnreadable(node.marks) }
  const busy = unsettled(machine)
  if (busy !== null) return { kind: 'wait', why: busy }
  if (machine.power === 'stopped') {
    if (!marked && !options.startStopped)
      return { kind: 'leave', why: 'its machine is stopped, and startStopped is false' }
    // Always start a machine without a Node, because an earlier rollout may have stopped it.
    if (!marked && node !== null && options.rolled === false)
      return {
        kind: 'leave',
        why: `its machine is stopped, and this rollout does not include ${member.isUnselected ? 'it' : `pool ${member.pool}`}`,
      }
    return { kind: 'do', how: 'start', why: marked ? 'stopped by an earlier rollout' : 'stopped' }
  }
  if (!marked || node === null) return { kind: 'none' }
  const acted = node.marks.acting !== null || node.marks.failure !== null
  // A node in quarantine must be drained again. Only a rollout that includes its pool may do this.
  if (options.rolled === false && node.marks.quarantine !== null && !acted) return { kind: 'none' }
  const rebooted = bootedSince(node)
  if (rebooted && !options.differs) return { kind: 'do', how: 'return', why: 'already restarted' }
  if (!acted && !options.differs) {
    return { kind: 'do', how: 'return', why: 'cordoned by an earlier rollout, but not changed' }
  }
  const was = node.marks.quarantine === null ? 'left unfinished by an earlier rollout' : 'in quarantine'
  return { kind: 'do', how: 'roll', why: `${was}${options.differs ? ', out of date' : ''}` }
}

/** True if the node has booted since noderoll recorded its boot id. False if its current boot id is unknown. */
export function bootedSince(node: NodeRecord): boolean {
  const before = baselineBootId(node.marks)
  if (node.bootId === null) return false
  // If the machine was off, there may have been no boot id to record. Any boot id is then new.
  if (before === null) return node.marks.attempt !== null && node.marks.attempt.bootId === null
  return node.bootId !== before
}

export function sayUnreadable({ unreadable }: Marks): string {
  return `the node has annotations that noderoll cannot read (${unreadable.join(', ')})`
}

export function sayQuarantine({ at, reason }: QuarantineMark): string {
  return `in quarantine (since ${at}): ${reason}`
}
