import { failure } from '../../api/failures.ts'
import type { Refused, Writer } from '../../core/marks/transition.ts'
import type { NodeChange, NodeRecord } from '../../core/model/node.ts'
import { portErrorKind } from '../../ports/errors.ts'
import { mayStillWrite, type Step } from '../run/define-step.ts'

/** Maximum number of retries if other clients keep changing the node. */
const MOST_CONFLICTS = 8

/** A decision about a node. noderoll writes `change` to the node, if it is set. */
interface Decision {
  readonly kind?: string
  readonly change?: NodeChange | null
}

/**
 * Reads a node and writes the change that `decide` returns. Retries if another client changes the node at the same
 * time. Returns the node with the last decision, or null if the node no longer exists. Pass `found` if you have just
 * read the node.
 */
export async function changeNode<D extends Decision>(
  step: Step,
  name: string,
  decide: (node: NodeRecord) => D,
  found: NodeRecord | null = null,
): Promise<{ readonly node: NodeRecord; readonly decision: D } | null> {
  const { attempt } = step
  const { cluster } = step.connections
  for (let tries = 0; tries <= MOST_CONFLICTS; tries++) {
    const isFresh = tries > 0 || found === null
    const node = isFresh ? await cluster.node(name, attempt.signal) : found
    if (node === null) return null
    const decision = decide(node)
    if (!decision.change) {
      if (isFresh) return { node, decision }
      continue
    }
    await mayStillWrite(step)
    try {
      const changed = await cluster.patchNode(name, node.resourceVersion, decision.change, attempt.signal)
      return { node: changed, decision }
    } catch (error) {
      const kind = portErrorKind(error)
      // Another client changed or deleted the Node, or replaced it with a new one. Read it again.
      if (kind !== 'conflict' && kind !== 'notFound') throw error
    }
  }
  const message = `another client keeps changing node ${name}; find that client, then start the rollout again`
  throw failure('NodeChanged', message)
}

/** Returns `next`, or throws if noderoll may not change the Node. */
export function unlessRefused<D extends Decision>(next: D | Refused): D {
  if (next.kind === 'refused') throw failure('NodeChanged', (next as Refused).why)
  return next as D
}

/** Waits for all promises before it throws the first error, so that no write is in progress during a rollback. */
export async function allEnded<T>(work: readonly Promise<T>[]): Promise<T[]> {
  const ends = await Promise.allSettled(work)
  return ends.map((end) => {
    if (end.status === 'rejected') throw end.reason
    return end.value
  })
}

export function nodeDeleted(name: string): Error {
  const message = `node ${name} no longer exists; its machine was not changed. Start the rollout again`
  return failure('NodeChanged', message)
}

export function writerOf({ holder, attempt }: Step): Writer {
  return { rollout: holder, run: attempt.runId, at: new Date().toISOString() }
}
