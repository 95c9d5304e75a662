import { hasTraces } from '../../cluster/reach.ts'
import { mayBeTied } from '../../drain/ties.ts'
import { type Finding, refusal, warning } from '../../findings/finding.ts'
import {
  emptyZones,
  type Spread,
  spreadsOf,
  type Zone,
  zonesAtRisk,
  zonesBeyondLimits,
} from '../../groups/zone-spread.ts'
import { START_POSITION } from '../../model/batch.ts'
import type { Change } from '../../model/change.ts'
import type { NodeRecord } from '../../model/node.ts'
import { type PodRecord, podName } from '../../model/pods.ts'
import { isRolled, type RolloutSpec } from '../../model/spec.ts'
import type { Fleet } from '../../pools/budget.ts'
import { sayNames } from '../../text/lists.ts'
import { allowsNode } from '../../workloads/room.ts'
import { replacePoolNow } from './replace-pool.ts'

interface Facts extends Fleet {
  readonly changes: readonly Change[]
  /** The pods on `nodesOfSmallGroups`. */
  readonly pods?: readonly PodRecord[]
}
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
  const tied = isSmall(spread) ? podNeedingZone(spread, facts) : undefined
  const onlyChangesZones = isSmall(spread) && tied === undefined
  const finding = onlyChangesZones || isRepair(spread, facts, spec) ? warning : refusal
  const reason = [what, why, ...(tied ? [`Pod ${podName(tied)} cannot run there`] : [])].join('. ')
  return [finding('emptyZone', spread.group, reason, `To keep each zone, ${fixes.join(', and ')}`)]
}

/** Such a group always has an empty zone. It uses as many zones afterwards, but maybe others. */
function isSmall({ wanted, zones }: Spread): boolean {
  return wanted < zones.filter(({ name }) => name !== '').length
}

export function nodesOfSmallGroups(fleet: Fleet): NodeRecord[] {
  return spreadsOf(fleet).flatMap((spread) => (isSmall(spread) ? nodesOf(spread, fleet) : []))
}

function nodesOf({ group }: Spread, { members }: Fleet): NodeRecord[] {
  return members.flatMap(({ machine, node }) => (machine.group?.id === group && node) || [])
}

function podNeedingZone(spread: Spread, facts: Facts): PodRecord | undefined {
  const needsZoneOf = (node: NodeRecord, pod: PodRecord): boolean =>
    allowsNode(pod, node) && emptyZones(spread).some((zone) => !allowsNode(pod, movedTo(zone, node)))
  const nodes = nodesOf(spread, facts)
  return facts.pods?.find(
    (pod) => mayBeTied(pod) && nodes.some((node) => node.name === pod.nodeName && needsZoneOf(node, pod)),
  )
}

function movedTo({ name }: Zone, node: NodeRecord): NodeRecord {
  const labels = Object.entries(node.labels).map(([key, value]) => [key, key.endsWith('/zone') ? name : value])
  return { ...node, labels: Object.fromEntries(labels) }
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
