import { hasTraces } from '../../cluster/reach.js'
import { type Finding, refusal, warning } from '../../findings/finding.js'
import {
  emptyZones,
  type Spread,
  spreadsOf,
  type Zone,
  zonesAtRisk,
  zonesBeyondLimits,
} from '../../groups/zone-spread.js'
import { START_POSITION } from '../../model/batch.js'
import type { Change } from '../../model/change.js'
import { isRolled, type RolloutSpec } from '../../model/spec.js'
import type { Fleet } from '../../pools/budget.js'
import { sayNames } from '../../text/lists.js'
import { replacePoolNow } from './replace-pool.js'

type Facts = Fleet & { readonly changes: readonly Change[] }
type Spec = Pick<RolloutSpec, 'only' | 'job' | 'workerLimit'>
type Pool = Fleet['pools'][number]

/** Refuses a replacement that could leave a zone without a node. A repair only gets a warning (VMSS-15). */
export function emptyZoneVerdict(facts: Facts, spec: Spec): Finding[] {
  const rolled = facts.pools.filter(({ name }) => isRolled(spec.only, name))
  return rolled.flatMap((pool) => spreadsOf(facts, pool.name).flatMap((spread) => verdictOn(spread, pool, facts, spec)))
}

function verdictOn(spread: Spread, pool: Pool, facts: Facts, spec: Spec): Finding[] {
  const { surge, unavailable } = replacePoolNow(facts, START_POSITION, pool.name).bounds
  const zones = surge > 0 ? zonesAtRisk(spread, surge) : zonesBeyondLimits(spread)
  if (zones.length === 0) return []
  const lacksMachines = zonesBeyondLimits(spread).length > 0
  const what = `the replacement of scale set ${spread.group} could leave a zone without a node (at risk: ${sayZones(zones)})`
  const why = lacksMachines
    ? `Azure can put a new instance into an empty zone instead (${sayZones(emptyZones(spread))})`
    : 'Azure chooses the zone of a spare, and the limits do not let noderoll delete an old instance first'
  const fixes = [
    ...(lacksMachines ? [`raise the capacity of ${spread.group} to ${spread.wanted + emptyZones(spread).length}`] : []),
    ...(unavailable === 0 ? toDeleteFirst(pool, spec) : []),
  ]
  const finding = isRepair(spread, facts, spec) ? warning : refusal
  return [finding('emptyZone', spread.group, `${what}. ${why}`, `To keep each zone, ${fixes.join(', and ')}`)]
}

function toDeleteFirst({ name, limits }: Pool, { workerLimit }: Spec): string[] {
  if (workerLimit !== undefined) return ['use --max-unavailable 1']
  const removals = limits?.minAvailable === undefined ? [] : ['remove its minAvailable']
  return [`set maxSurge: 0 and maxUnavailable: 1 in pools.${name}`, ...removals]
}

/** True for a retry or an undo of a change that may have emptied a zone, and for an undo that no operator has started. */
function isRepair(spread: Spread, { changes, members }: Facts, { job }: Spec): boolean {
  if (job?.undo === 'own') return true
  const begun = changes.filter((change) => change.groups.includes(spread.group) && hasTraces(change, members))
  const mayBeOwnGap = ({ name }: Zone): boolean =>
    job?.undo !== undefined || begun.some(({ zoneNodes }) => zoneNodes?.[spread.group]?.[name] !== 0)
  return emptyZones(spread).some(mayBeOwnGap)
}

function sayZones(zones: readonly Zone[]): string {
  return sayNames(zones.map(({ name }) => name))
}
