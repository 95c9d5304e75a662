import type { PoolSelection } from '../cluster/membership.ts'
import type { PooledMachine } from '../model/member.ts'
import { isOpenToPods } from '../model/node.ts'

/** Marks the members of worker pools that differ only in their size: neither labels nor taints set their nodes apart. */
export function withAlikePools(
  members: readonly PooledMachine[],
  pools: readonly PoolSelection[],
): readonly PooledMachine[] {
  const closed = new Set(members.flatMap(({ pool, node }) => (node === null || isOpenToPods(node) ? [] : pool)))
  const alike = pools.flatMap(({ name, type, select }) =>
    type === 'worker' && select.kind !== 'labels' && !closed.has(name) ? name : [],
  )
  if (alike.length < 2) return members
  return members.map((member) => (alike.includes(member.pool) ? { ...member, hasAlikePools: true } : member))
}
