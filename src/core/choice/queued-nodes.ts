import { type Batch, type BatchNode, isDrained, type Position } from '../model/batch.ts'
import { nextBatch } from './next-batch.ts'
import type { RolloutFacts } from './work.ts'

/**
 * Returns the nodes for the slots that stay free after `chosen`, if they can get their spares now and drain later
 * (VMSS-14). If nothing is in progress or chosen, the workloads have not recovered, and the change must not spread.
 */
export function nodesToQueue(facts: RolloutFacts, position: Position, chosen: readonly BatchNode[]): Batch | null {
  const running = [...(facts.running ?? []), ...chosen.map((node) => ({ ...node, isDraining: false }))]
  const next = running.length === 0 ? null : nextBatch({ ...facts, running }, position)
  if (next?.kind !== 'batch') return null
  const nodes = next.batch.nodes.filter(({ surge }) => surge === true)
  return nodes.length === 0 ? null : { ...next.batch, nodes }
}

/** Minutes can pass between the choice of a replacement and its drain. So those that overlap ask again before it. */
export function withTurns(batch: Batch, inProgress: number): Batch {
  if (batch.nodes.length + inProgress === 1) return batch
  const takesTurn = (node: BatchNode): boolean => node.surge !== undefined && isDrained(node)
  return { ...batch, nodes: batch.nodes.map((node) => (takesTurn(node) ? { ...node, takesTurn: true } : node)) }
}
