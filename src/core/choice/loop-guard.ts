import { type BatchNode, batchNodeName } from '../model/batch.ts'
import { counted } from '../text/lists.ts'

/** What a rollout did with a node that it chose. `none`: the node had to wait, or needed no change after all. */
export type TurnKind = 'change' | 'start' | 'none'

/** How often a rollout may do each thing for one machine. A pool gets this number for each of its machines. */
const MOST: Readonly<Record<TurnKind, number>> = { change: 2, start: 3, none: 20 }

/** noderoll remembers the machines of this many turns. The counts of the pools find longer loops. */
const REMEMBERED = 200

/** The work of a rollout so far, as far as the guard needs it. */
export interface Turns {
  /** The latest turns, each as kind and machine id. */
  readonly recent: readonly string[]
  /** The number of turns, by kind and pool. `machines` is the largest size that the pool had. */
  readonly ofPools: Readonly<Record<string, { readonly count: number; readonly machines: number }>>
}

export const NO_TURNS: Turns = { recent: [], ofPools: {} }

export function turnKindOf({ how }: Pick<BatchNode, 'how'>): TurnKind {
  return ({ roll: 'change', start: 'start', return: 'none' } as const)[how]
}

export function withTurn({ recent, ofPools }: Turns, kind: TurnKind, node: BatchNode, poolSize: number): Turns {
  const key = `${kind} ${node.pool}`
  const { count = 0, machines = 1 } = ofPools[key] ?? {}
  return {
    recent: [...recent, `${kind} ${node.machineId}`].slice(-REMEMBERED),
    ofPools: { ...ofPools, [key]: { count: count + 1, machines: Math.max(machines, poolSize) } },
  }
}

/**
 * Returns why another turn of this node would make no progress, or null (CKS-22). Every turn counts for its pool, so
 * every rollout ends, even if each turn has a machine with a new id.
 */
export function whyNoProgress({ recent, ofPools }: Turns, node: BatchNode): string | null {
  const name = batchNodeName(node)
  for (const kind of [turnKindOf(node), 'none'] as const) {
    const { did, but, find } = wordsOf(kind, node)
    const advice = `Find the tool that ${find}, then start the rollout again`
    const times = recent.filter((turn) => turn === `${kind} ${node.machineId}`).length
    if (times >= MOST[kind]) return `${name} was ${did} ${times} times, but ${but}. ${advice}`
    const { count = 0, machines = 1 } = ofPools[`${kind} ${node.pool}`] ?? {}
    if (count >= MOST[kind] * machines)
      return `pool ${node.pool} has ${counted(machines, 'machine')}, and ${count} were ${did}, but ${name} ${but}. ${advice}`
  }
  return null
}

function wordsOf(kind: TurnKind, { why }: BatchNode): { did: string; but: string; find: string } {
  if (kind === 'change')
    return { did: 'changed', but: `is out of date again (${why})`, find: 'restores the old settings' }
  if (kind === 'start') return { did: 'started', but: 'is stopped again', find: 'stops machines' }
  return { did: 'chosen', but: `still needs work (${why})`, find: 'changes these nodes at the same time' }
}
