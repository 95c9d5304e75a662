import { hasName } from '../cluster/membership.ts'
import { type Finding, refusal, warning } from '../findings/finding.ts'
import type { PoolSpec, Selector } from '../model/pool.ts'
import type { ClusterRecord } from '../model/record.ts'
import { isRolled, type RolloutSpec } from '../model/spec.ts'
import { bounded, counted, sayNames } from '../text/lists.ts'
import { asksAnything, type PooledNodes } from './settings.ts'

/** Which nodes the pools cover. */
export interface PoolScope {
  /** The selectors that come from the ConfigMap, not from the spec, by pool. Omits the default selectors. */
  readonly storedSelectors: Readonly<Record<string, string>>
  /** The nodes that are in no pool. noderoll never changes them. */
  readonly outside: { readonly count: number; readonly names: readonly string[] }
}

export function poolScope(facts: PooledNodes, asked: readonly PoolSpec[]): PoolScope {
  const stored = facts.pools
    .filter(({ name }) => !asked.some((pool) => pool.name === name && pool.select !== null))
    .map(({ name, select }) => [name, saySelector(select)] as const)
  const names = facts.outsiders.map(({ name }) => name)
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
 * because an autoscaler can shrink a pool to zero. But a list of machines is also empty if the login hides them.
 */
export function scopeRefusals(
  { pools, members, outsiders }: PooledNodes,
  record: ClusterRecord,
  { rollout, only }: RolloutSpec,
): Finding[] {
  const asking = pools.filter((pool) => rollout && isRolled(only, pool.name) && asksAnything(pool))
  if (asking.some(({ name }) => members.some(({ pool }) => pool === name))) return []
  return asking.flatMap(({ name, type, select }) => {
    const stored = record.pools[name]?.select
    const isByName = select.kind === 'machines' && select.names.length > 0 && type !== 'etcd'
    const isNew = stored === undefined || saySelector(stored) !== saySelector(select)
    const mayBeHidden = isByName && outsiders.some(({ controlPlane }) => controlPlane === (type === 'control'))
    if (!(select.kind === 'labels' || isByName) || !(isNew || mayBeHidden)) return []
    return refusal(
      'emptyPool',
      name,
      `pools.${name}.select: no node has the ${select.kind} ${saySelector(select)}`,
      isByName
        ? "correct them, or check the project and the rights of the provider's login"
        : 'correct them, or set rollout to false to store the settings for future nodes',
    )
  })
}

/** Warns if a pool of the spec reaches fewer nodes than the spec suggests. */
export function* poolWarnings(
  { pools, members, outsiders }: PooledNodes,
  { name, type, select }: PoolSpec,
): Iterable<Finding> {
  if (!members.some(({ pool }) => pool === name))
    yield warning('emptyPool', name, `pool ${name} selects no node, so noderoll changes nothing in it`)
  else if (select?.kind === 'machines' && type !== 'etcd') {
    const unknown = select.names.filter((one) => !members.some(({ machine }) => hasName(machine, one)))
    if (unknown.length > 0)
      yield warning(
        'unknownMachine',
        name,
        `pools.${name}.select.machines: no node runs on ${sayNames(unknown)}`,
        'correct or remove these names',
      )
  }
  const inForce = pools.find((pool) => pool.name === name)?.select
  const stored = select === null && inForce !== undefined ? saySelector(inForce) : ''
  const missed = outsiders.filter(({ controlPlane }) => controlPlane === (type === 'control'))
  if (stored !== '' && missed.length > 0)
    yield warning(
      'storedSelector',
      name,
      `pool ${name} keeps its stored selector ${stored}, which leaves ${counted(missed.length, 'node')} in no pool: ${sayNames(missed.map((node) => node.name))}`,
      'To remove the selector, write select: {all: true}',
    )
}
