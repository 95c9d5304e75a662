import type { Batch, Position, RunningNode } from '../model/batch.ts'
import { type Member, nameOf } from '../model/member.ts'
import { DRAIN_POOL } from '../model/node-drain.ts'
import type { MaxUnavailable, PoolSpec } from '../model/pool.ts'
import type { ClusterRecord } from '../model/record.ts'
import { counted, sayNames } from '../text/lists.ts'

/** Maximum number of nodes that noderoll rolls at the same time (CKS-09). */
export const LARGEST_BATCH = 50

export interface Clamp {
  readonly count: number
  /** Explains why `count` differs from the configured `maxUnavailable`. Null if they are equal. */
  readonly clamped: string | null
}

/**
 * Returns how many workers of a pool may be unavailable: at least 1, and fewer than all workers (CKS-09).
 * The pool of a drain has only the nodes that must become empty, so none of them has to stay in service.
 */
export function unavailableClamp(maxUnavailable: MaxUnavailable, workers: number, pool?: string): Clamp {
  const asked = countOf(maxUnavailable, workers, Math.floor)
  const count = Math.max(1, Math.min(asked, pool === DRAIN_POOL ? workers : workers - 1))
  if (count === asked) return { count, clamped: null }
  const why = `because the pool has ${counted(workers, 'worker')}`
  return { count, clamped: `noderoll uses maxUnavailable ${count} instead of ${sayLimit(maxUnavailable)}, ${why}` }
}

/** Returns the number of machines that a limit allows in a pool of this size. */
export function countOf(limit: MaxUnavailable, machines: number, round: (value: number) => number): number {
  return 'count' in limit ? limit.count : round((machines * limit.percent) / 100)
}

export function sayLimit(limit: MaxUnavailable): string {
  return 'count' in limit ? `${limit.count}` : `${limit.percent}%`
}

/** The state of all pools, from which noderoll calculates how many nodes may go out of service. */
export interface Fleet {
  readonly pools: readonly (Pick<PoolSpec, 'name' | 'maxUnavailable' | 'limits'> & {
    readonly hostLimit?: MaxUnavailable
  })[]
  readonly members: readonly Member[]
  readonly groups?: ClusterRecord['groups']
  /** The nodes that this rollout is changing now. */
  readonly running?: readonly Pick<RunningNode, 'machineId' | 'surge' | 'zone'>[]
}

/** Returns how many nodes of this pool may be unavailable. A value set during the rollout overrides the spec. */
export function clampOf({ pools, members }: Fleet, position: Position, poolName: string): Clamp {
  const own = pools.find(({ name }) => name === poolName)?.maxUnavailable
  const workers = members.filter(({ pool }) => pool === poolName).length
  return unavailableClamp(position.maxUnavailable[poolName] ?? own ?? { count: 1 }, workers, poolName)
}

/** True if the machine is not running, or if its node is missing, not Ready, cordoned or announced (CKS-09). */
export function isUnavailable({ machine, node, type }: Member): boolean {
  if (machine.power !== 'running') return true
  // External etcd machines have no Node, and neither do hosts that run only the control plane.
  if (node === null) return type === 'worker' || (type === 'control' && machine.host === undefined)
  return node.ready !== 'ready' || node.unschedulable || node.announcedBy !== undefined
}

/** Returns the nodes that may go out of service now. At most `clamp` nodes of a pool may be unavailable (CKS-09). */
export function takeWithinBudget(
  candidates: readonly Member[],
  pool: readonly Member[],
  clamp: number,
  running: Fleet['running'] = [],
): Member[] {
  const down = new Set(pool.filter(isUnavailable).map(({ machine }) => machine.id))
  for (const { machineId } of running) down.add(machineId)
  const taken: Member[] = []
  for (const candidate of candidates) {
    const started = running.length + taken.length
    const isOver = down.size + (down.has(candidate.machine.id) ? 0 : 1) > clamp
    // If no node is in progress, always choose one, even if this exceeds `clamp`. Nodes that are unavailable for other
    // reasons must not block the rollout forever.
    if (started === LARGEST_BATCH || (isOver && started > 0)) break
    taken.push(candidate)
    down.add(candidate.machine.id)
    if (isOver) break
  }
  return taken
}

export interface TooMany {
  readonly machineIds: readonly string[]
  readonly why: string
}

/** Checks `maxUnavailable` again right before the cordon (CKS-09). Returns the machines that must wait, or null. */
export function tooManyNow(batch: Batch, fleet: Fleet, begun: ReadonlySet<string>, limit: number): TooMany | null {
  const pool = fleet.members.filter((member) => member.pool === batch.pool)
  const inBatch = batch.nodes.flatMap(({ machineId }) => pool.find(({ machine }) => machine.id === machineId) ?? [])
  // Count the machines in `begun` first. They are already cordoned, so they never wait for `maxUnavailable`.
  const isBegun = ({ machine }: Member) => begun.has(machine.id)
  const inOrder = [...inBatch.filter(isBegun), ...inBatch.filter((member) => !isBegun(member))]
  const taken = new Set(takeWithinBudget(inOrder, pool, limit, fleet.running))
  const later = inOrder.filter((member) => !taken.has(member) && !isBegun(member))
  if (later.length === 0) return null
  const down = pool.filter((member) => isUnavailable(member) && !inBatch.includes(member)).map(nameOf)
  const others = down.length === 0 ? '' : `, and these nodes are unavailable: ${sayNames(down)}`
  return {
    machineIds: later.map(({ machine }) => machine.id),
    why: `${sayNames(later.map(nameOf))} must wait: maxUnavailable of pool ${batch.pool} is ${limit}${others}`,
  }
}
