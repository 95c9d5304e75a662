import { START_POSITION } from '../../../../../src/core/model/batch.ts'
import type { Member } from '../../../../../src/core/model/member.ts'
import type { PoolLimits } from '../../../../../src/core/model/pool.ts'
import type { Fleet } from '../../../../../src/core/pools/budget.ts'
import { replacePoolNow } from '../../../../../src/core/strategies/replace/replace-pool.ts'
import { replace } from '../../../../../src/core/strategies/replace.ts'
import { aPool, aWorker, inGroup, OLD_IMAGE } from '../../../../support/builders.ts'

/**
 * One word for each zone, and one letter for each machine: `o` is old, and `n` is new. noderoll is replacing `s` with
 * a spare, and `d` without one. For example, `['on', 'o', '']` has an empty third zone.
 */
export type Layout = readonly string[]

export function membersOf(layout: Layout, id = 'workers'): Member[] {
  const zones = layout.map((_, at) => `z${at + 1}`)
  return zones.flatMap((zone, at) =>
    [...(layout[at] ?? '')].map((letter, index) =>
      aWorker(`${id}-${zone}-${index}${letter}`, {
        machine: { group: inGroup({ id, zones, zone, behind: letter === 'n' ? [] : [OLD_IMAGE] }) },
      }),
    ),
  )
}

export function fleetOf(layout: Layout, limits: PoolLimits, wanted = layout.join('').length) {
  const members = membersOf(layout)
  const running = members
    .filter(({ machine }) => /[sd]$/.test(machine.name))
    .map(({ machine }) => ({ machineId: machine.id, surge: machine.name.endsWith('s') }))
  const groups = { workers: { wanted, capacity: wanted, writes: [], removing: [], machines: [] } }
  return { members, running, groups, pools: [aPool('worker', { limits })], changes: [] }
}

/** Returns each state that a rollout can reach, with any order of nodes, any timing, and any answer to a tie. */
export function statesFrom(start: Layout, limits: PoolLimits): { layout: Layout; isEnd: boolean }[] {
  const seen = new Map([[start.join(), start]])
  const states = []
  for (const layout of seen.values()) {
    const next = [...stepsFrom(layout, fleetOf(layout, limits, start.join('').length))]
    for (const one of next) seen.set(one.join(), one)
    states.push({ layout, isEnd: next.length === 0 })
  }
  return states
}

function* stepsFrom(layout: Layout, fleet: Fleet): Iterable<Layout> {
  const { members, old, running, bounds } = replacePoolNow(fleet, START_POSITION, 'worker', 'workers')
  const capacity = bounds.wanted + Math.min(bounds.surge, running.filter(({ surge }) => surge).length)
  const fewest = Math.min(...layout.map(({ length }) => length))
  const [chosen] = replace.choose(old, fleet, START_POSITION, 0)
  for (const [at, zone] of layout.entries()) {
    const changed = (from: string, to: string): Layout =>
      layout.map((word, index) => (index === at ? [...word.replace(from, to)].sort().join('') : word))
    if (chosen !== undefined && zone.includes('o')) yield changed('o', chosen.surge ? 's' : 'd')
    if (members.length < capacity && zone.length === fewest) yield changed('', 'n')
    if (zone.includes('s') && members.length > bounds.wanted - bounds.unavailable) yield changed('s', '')
    if (zone.includes('d')) yield changed('d', '')
  }
}
