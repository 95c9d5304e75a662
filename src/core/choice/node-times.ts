/** Assumed time for one node if no earlier rollout has measured it for the pool. */
export const USUAL_NODE_SECONDS = 300

/** The number of finished nodes and their total time, by pool. */
export type NodeTimes = Readonly<Record<string, { readonly nodes: number; readonly seconds: number }>>

export function withNodeTime(times: NodeTimes, pool: string, nodeSeconds: number): NodeTimes {
  const { nodes, seconds } = times[pool] ?? { nodes: 0, seconds: 0 }
  return { ...times, [pool]: { nodes: nodes + 1, seconds: seconds + nodeSeconds } }
}

export function averageSeconds(times: NodeTimes): Record<string, number> {
  const pools = Object.entries(times)
  return Object.fromEntries(pools.map(([pool, { nodes, seconds }]) => [pool, Math.round(seconds / nodes)]))
}
