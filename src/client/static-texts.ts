import { sayChange } from '../core/description/say.ts'
import { goalOf } from '../core/goals/table.ts'
import type { ChangeDescription } from '../core/model/description.ts'
import { hasNoMachines } from '../core/model/node-drain.ts'
import type { PoolSettings, PoolSpec } from '../core/model/pool.ts'
import type { RolloutSpec } from '../core/model/spec.ts'
import { sayLimit } from '../core/pools/budget.ts'
import { sayNames } from '../core/text/lists.ts'
import { inMarkdown } from '../core/text/printable.ts'

const MOST_POOLS = 20
/** The worker of `noderoll run` ends with its command. */
const WITHOUT_WORKER =
  '*Current Details* is empty unless a worker runs. The tab *Event History* always has the result, and so has `noderoll report`.'

/** Describes the rollout in one line of Markdown for Temporal's workflow list, which allows 200 characters. */
export function staticSummary(spec: RolloutSpec, change?: ChangeDescription): string {
  const { target, pools, only } = spec
  if (change !== undefined) return `${target.cluster}: ${inMarkdown(sayChange(change))}`.slice(0, 200)
  const asked = only ?? pools.map((pool) => pool.name)
  const names = asked.length === 0 ? 'stored settings' : sayNames(asked)
  return `${goalOf(spec).does(spec)} ${target.cluster}: ${inMarkdown(names)}`.slice(0, 200)
}

/** Describes the rollout in Markdown for its page in Temporal's Web UI. */
export function staticDetails(spec: RolloutSpec, by: string | null): string {
  const { target, rollout, only } = spec
  const pools = goalOf(spec).appliesSpecSettings ? spec.pools : []
  const platform = hasNoMachines(target) ? '' : ` on ${target.machines.provider}`
  const startedBy = by === null ? '' : `, started by ${by}`
  const lines = [
    `**${inMarkdown(target.cluster)}**${inMarkdown(`${platform}${startedBy}`)}`,
    '',
    ...pools.slice(0, MOST_POOLS).map((pool) => `- ${inMarkdown(sayPool(pool, spec))}`),
  ]
  if (pools.length > MOST_POOLS) lines.push(`- and ${pools.length - MOST_POOLS} more pools`)
  if (only !== undefined) lines.push(`- rolls only these pools: ${inMarkdown(sayNames(only, MOST_POOLS))}`)
  if (!rollout) lines.push('- noderoll only stores the settings and changes no node')
  return [...lines, '', WITHOUT_WORKER].join('\n')
}

function sayPool(
  { name, type, asked, maxUnavailable, limits }: PoolSpec,
  { rollout, workerLimit }: RolloutSpec,
): string {
  const what = `pool ${name}${name === type ? '' : ` (${type})`}: ${saySettings(asked) || 'uses its stored settings'}`
  if (limits?.minAvailable && !workerLimit)
    return `${what}; minAvailable ${sayLimit(limits.minAvailable)} limits how many of its nodes change at a time`
  return rollout && type === 'worker'
    ? `${what}; at most ${sayLimit(workerLimit ?? maxUnavailable)} of its nodes at a time`
    : what
}

/**
 * Describes settings, for example `offering Standard_D8s_v5, root disk 256 GiB`. Returns an empty string if all
 * settings are null.
 */
export function saySettings({ offerings, rootDiskGiB, affinityGroups, imageVersion }: PoolSettings): string {
  const parts = [
    offerings !== null && `offering ${offerings.join(' or ')}`,
    rootDiskGiB !== null && `root disk ${rootDiskGiB} GiB`,
    imageVersion !== undefined && `image ${imageVersion}`,
    affinityGroups !== null && `affinity groups ${affinityGroups.join(', ') || 'none'}`,
  ]
  return parts.filter((part) => part !== false).join(', ')
}
