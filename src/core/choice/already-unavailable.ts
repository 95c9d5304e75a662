import { attention, type Finding } from '../findings/finding.ts'
import { takesDown } from '../model/batch.ts'
import { type Member, nameOf } from '../model/member.ts'
import { isUnavailable } from '../pools/budget.ts'
import { rulesOf } from '../strategies/rules.ts'
import { counted, sayNames } from '../text/lists.ts'
import { hasForeignCordon } from './foreign-cordon.ts'
import type { PlanGroup } from './plan.ts'

/** Says what a rollout does with the nodes that are out of service before it. */
export function alreadyUnavailable(groups: readonly PlanGroup[], members: readonly Member[]): Finding[] {
  const pools = new Set(groups.map(({ pool }) => pool))
  const inPool = <T extends { pool: string }>(all: readonly T[], name: string): T[] =>
    all.filter(({ pool }) => pool === name)
  return [
    ...cordonedByOthers(groups),
    ...[...pools].flatMap((pool) => usedLimit(inPool(groups, pool), inPool(members, pool))),
  ]
}

/** A colleague may be at work on such a node. */
function cordonedByOthers(groups: readonly PlanGroup[]): Finding[] {
  const cordoned = groups.flatMap(takenDownBy).filter(hasForeignCordon)
  if (cordoned.length === 0) return []
  const names = sayNames([...new Set(cordoned.map(nameOf))])
  const reason = `noderoll also changes ${names}, which another client has cordoned`
  return [attention('alreadyCordoned', names, reason, 'To leave a node out, add --skip-node NAME (skipNodes)')]
}

function usedLimit(groups: readonly PlanGroup[], members: readonly Member[]): Finding[] {
  const recoveries = groups.filter(({ recovery }) => recovery).flatMap(({ works }) => works)
  const backFirst = new Set(recoveries.map(({ member }) => member.machine.id))
  const down = members.filter((one) => isUnavailable(one) && !backFirst.has(one.machine.id))
  const mayExceed = (one: Member): boolean =>
    one.type === 'worker' && !isUnavailable(one) && !rulesOf(one.need).countsExactly
  const rolling = groups.filter((group) => takenDownBy(group).some(mayExceed))
  if (rolling[0] === undefined || down.length === 0) return []
  const [{ pool }, limit] = [rolling[0], Math.max(...rolling.map(({ atOnce }) => atOnce))]
  const effect =
    down.length < limit
      ? `so its limit of ${limit} allows only ${limit - down.length} more at a time`
      : `so each further node exceeds its limit of ${limit}. noderoll still takes one at a time`
  const reason = `pool ${pool} has ${counted(down.length, 'unavailable node')} (${sayNames(down.map(nameOf))}), ${effect}`
  return [attention('alreadyUnavailable', pool, reason)]
}

function takenDownBy({ works }: PlanGroup): Member[] {
  return works.filter(takesDown).map(({ member }) => member)
}
