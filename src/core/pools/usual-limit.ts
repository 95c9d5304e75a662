/** How many worker nodes may change at a time, in the spec that `init` writes. */
export function nearestTenth(nodes: number): number {
  return Math.max(1, Math.round(nodes / 10))
}

/**
 * The same as a percentage, which follows a pool that grows or shrinks. A percentage rounds down, so this can be up to
 * 14%. It stays 10% in a pool so large that one percent more would add several nodes.
 */
export function usualLimit(nodes: number): string {
  const count = nearestTenth(nodes)
  if (count <= Math.max(1, nodes / 10)) return '10%'
  const fewestNodesWithCount = count * 10 - 5
  const percent = Math.ceil((100 * count) / fewestNodesWithCount)
  return Math.floor((nodes * percent) / 100) === count ? `${percent}%` : '10%'
}
