import { type Finding, refusal, warning } from '../../findings/finding.ts'
import { isOutOfDate, type Member } from '../../model/member.ts'
import type { PoolSpec } from '../../model/pool.ts'
import type { GroupRecord } from '../../model/record.ts'
import { isIncluded, type RolloutSpec } from '../../model/spec.ts'
import { surgeBounds } from './surge-bounds.ts'

/** An autoscaler at the provider. It deletes the machines above its maximum, without a drain. */
export interface Autoscaler {
  readonly name: string
  readonly group: string
  /** One for each of its profiles. A schedule decides which profile applies. */
  readonly maxima: readonly number[]
}

/** The highest capacity that a rollout gives a group. */
export interface Peak {
  readonly group: string
  readonly pool: string
  readonly capacity: number
}

export interface PeakFacts {
  readonly pools: readonly Pick<PoolSpec, 'name' | 'limits'>[]
  readonly members: readonly Member[]
  readonly machineGroups: readonly { readonly id: string; readonly capacity: number }[]
  readonly records: Readonly<Record<string, Pick<GroupRecord, 'wanted'>>>
}

/** Returns the groups to which the rollout adds spares. */
export function peaksOf({ pools, members, machineGroups, records }: PeakFacts, only: RolloutSpec['only']): Peak[] {
  const replaced = members.filter(
    (member) =>
      member.need.strategy === 'replace' && isOutOfDate(member) && isIncluded(only, member) && !member.whySkipped,
  )
  return machineGroups.flatMap(({ id, capacity }) =>
    pools.flatMap((pool) => {
      const old = replaced.filter((member) => member.pool === pool.name && member.machine.group?.id === id)
      // The capacity can contain the spares of an earlier rollout, and this rollout uses them.
      const wanted = Math.min(capacity, records[id]?.wanted ?? capacity)
      const size = members.filter((member) => member.pool === pool.name).length - (capacity - wanted)
      const spares = Math.min(old.length, surgeBounds(pool, size).surge)
      return spares > 0 ? [{ group: id, pool: pool.name, capacity: wanted + spares }] : []
    }),
  )
}

/** Refuses a peak that no profile of an autoscaler allows, and warns if only some allow it (VMSS-07). */
export function autoscaleVerdict(peaks: readonly Peak[], autoscalers: readonly Autoscaler[]): Finding[] {
  const findings: Finding[] = []
  for (const { group, pool, capacity } of peaks)
    for (const { name, maxima } of autoscalers.filter((one) => one.group === group)) {
      const tooLow = maxima.filter((maximum) => maximum < capacity)
      if (tooLow.length === 0) continue
      const isCertain = tooLow.length === maxima.length
      const setting = `${isCertain ? '' : 'a profile of '}autoscale setting ${name}`
      const what = `${setting} limits scale set ${group} to ${Math.max(...tooLow)} instances, but the rollout needs ${capacity}`
      const risk = `Azure ${isCertain ? 'would' : 'can'} delete instances without a drain`
      const fix = `raise the maximum to ${capacity}, or set maxSurge: 0 and maxUnavailable: 1 in pools.${pool}`
      findings.push((isCertain ? refusal : warning)('autoscalerLimit', group, `${what}. ${risk}`, fix))
    }
  return findings
}
