import { asksAnything } from '../check-settings.js'
import type { PoolSpec, Selector } from '../model.js'
import { bounded, counted, sayNames } from '../progress.js'
import { isRolled, type RolloutSpec } from '../spec.js'
import { differences } from '../strategies/rules.js'
import type { JobFacts } from './job.js'
import { nodesOfHosts } from './selection.js'

/** Which nodes the pools cover. */
export interface PoolScope {
  /** The selectors that come from the ConfigMap, not from the spec, by pool. Omits the default selectors. */
  readonly storedSelectors: Readonly<Record<string, string>>
  /** The nodes that are in no pool. noderoll never changes them. */
  readonly outside: { readonly count: number; readonly names: readonly string[] }
}

export function poolScope(facts: JobFacts, asked: readonly PoolSpec[]): PoolScope {
  const stored = facts.pools
    .filter(({ name }) => !asked.some((pool) => pool.name === name && pool.select !== null))
    .map(({ name, select }) => [name, saySelector(select)] as const)
  const onHosts = new Set(nodesOfHosts(facts).values())
  const names = facts.outsiders.filter((node) => !onHosts.has(node)).map(({ name }) => name)
  return {
    storedSelectors: Object.fromEntries(stored.filter(([, text]) => text !== '')),
    outside: { count: names.length, names: bounded(names) },
  }
}

function saySelector(select: Selector): string {
  if (select.kind === 'machines') return select.names.join(',')
  const labels = select.kind === 'labels' ? Object.entries(select.labels) : []
  return labels
    .map((label) => label.join('='))
    .sort()
    .join(',')
}

/**
 * Refuses a rollout whose settings are all for new selectors that match no node. Other empty pools only get a warning,
 * because an autoscaler can shrink a pool to zero.
 */
export function scopeRefusals({ pools, members, record }: JobFacts, { rollout, only }: RolloutSpec): string[] {
  const asking = pools.filter((pool) => rollout && isRolled(only, pool.name) && asksAnything(pool))
  if (asking.some(({ name }) => members.some(({ pool }) => pool === name))) return []
  return asking.flatMap(({ name, select }) => {
    const stored = record.value.pools[name]?.select
    if (select.kind !== 'labels' || (stored && saySelector(stored) === saySelector(select))) return []
    return `pools.${name}.select: no node has the labels ${saySelector(select)}; correct them, or set rollout to false to store the settings for future nodes`
  })
}

/** Warns if a request reaches fewer nodes than its spec suggests. */
export function* scopeWarnings(facts: JobFacts, { pools: asked, job }: RolloutSpec): Iterable<string> {
  if (job?.undo) return
  const { storedSelectors } = poolScope(facts, asked)
  for (const pool of asked.filter((one) => job?.reboot || asksAnything(one))) {
    const { name, type } = pool
    const members = facts.members.filter((member) => member.pool === name)
    if (members.length === 0) yield `pool ${name} selects no node, so noderoll changes nothing in it`
    const missed = facts.outsiders.filter(({ controlPlane }) => controlPlane === (type === 'control'))
    if (storedSelectors[name] !== undefined && missed.length > 0)
      yield `pool ${name} keeps its stored selector ${storedSelectors[name]}, which leaves ${counted(missed.length, 'node')} in no pool: ${sayNames(missed.map((node) => node.name))}. To remove the selector, write select: {all: true}`
    if (
      job?.reboot &&
      members.some(({ machine }) => differences(machine, { ...pool.asked, anyModel: true }).length > 0)
    )
      yield `a reboot does not apply or store the settings of pool ${name}; to apply them, start a rollout without reboot`
  }
}
