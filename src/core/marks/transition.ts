import type { BatchJob, BatchNode } from '../model/batch.ts'
import type { AttemptMark } from '../model/marks.ts'
import type { NodeChange, NodeRecord } from '../model/node.ts'
import { isSameMachine } from '../safety/verify.ts'

export type Refused = { readonly kind: 'refused'; readonly why: string }

/** The next change of noderoll's annotations on a node. `refused` means that noderoll must not change the node. */
export type Transition =
  { readonly kind: 'change'; readonly change: NodeChange } | { readonly kind: 'nothing' } | Refused

export const NOTHING = { kind: 'nothing' } as const

/** The rollout and the workflow run that write an annotation, and the time of the write. */
export type Writer = Pick<AttemptMark, 'rollout' | 'run' | 'at'>

export const LONGEST_REASON = 600

/** Refuses to change a Node if its providerID differs from the providerID in the batch (B11). */
export function refuseAnotherMachine(node: NodeRecord, job: BatchNode): Refused | null {
  if (isSameMachine(node, job) !== false) return null
  const machines = `node ${node.name} runs on ${node.providerId} now, not on ${job.providerId}`
  const fix = 'check which machine should have this name, then start the rollout again'
  return { kind: 'refused', why: `${machines}; ${fix}` }
}

/** Returns the annotation `noderoll.io/attempt` if this batch wrote it and the node still runs on the same machine. */
export function ownMark(node: NodeRecord, { node: job, token }: BatchJob): AttemptMark | Refused {
  const { attempt } = node.marks
  const another = refuseAnotherMachine(node, job)
  if (another !== null) return another
  if (attempt?.token === token) return attempt
  const lost = `another client removed or replaced the annotation noderoll.io/attempt of node ${node.name}`
  return { kind: 'refused', why: `${lost}; start the rollout again` }
}
