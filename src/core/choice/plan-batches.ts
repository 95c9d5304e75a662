export interface PlannedBatch {
  readonly pool: string
  readonly recovery: boolean
  readonly nodes: readonly string[]
}

/** The fields of a plan that older clients read. A rollout does not wait between these batches. */
export interface PlanInBatches {
  /** @deprecated Use `order`. This field contains the same nodes, in parts of `atOnce` nodes. */
  readonly batches: readonly PlannedBatch[]
  /** @deprecated Use `nodeCount` and `expectedSeconds`. */
  readonly batchCount: number
}

interface Group extends PlannedBatch {
  readonly nodeCount: number
  readonly atOnce: number
}

/** `batchCount` also counts the batches of nodes that the plan does not name. */
export function inBatches(order: readonly Group[]): PlanInBatches {
  const batches: PlannedBatch[] = []
  let batchCount = 0
  for (const { pool, recovery, nodes, nodeCount, atOnce } of order) {
    const size = Math.max(1, atOnce)
    batchCount += Math.ceil(nodeCount / size)
    for (let at = 0; at < nodes.length; at += size) batches.push({ pool, recovery, nodes: nodes.slice(at, at + size) })
  }
  return { batches, batchCount }
}
