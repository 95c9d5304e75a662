import { parse } from 'yaml'
import { checkRollout } from '../../client/check-request.ts'
import { membership } from '../../core/cluster/membership.ts'
import { knownBehind } from '../../core/groups/bootstrap.ts'
import { sayDifference } from '../../core/model/difference.ts'
import { differences } from '../../core/pools/differences.ts'
import { effectivePools, poolsInForce, settingsOfPool } from '../../core/pools/settings.ts'
import { poolsOfSettings } from '../../core/pools/stored-pools.ts'
import { counted, sayNames } from '../../core/text/lists.ts'
import type { Survey } from './survey.ts'

/** A new spec is not always idle: a scale set can have a newer model, and an earlier rollout can have stored settings. */
export function dueWarnings({ found }: Survey, specText: string): string[] {
  if (found === undefined) return []
  const { nodes, machines } = found
  const record = poolsOfSettings(found.record, [])
  const asked = checkRollout(parse(specText)).pools
  const { members } = membership(poolsInForce(asked, record), nodes, machines)
  const pools = effectivePools(asked, record, members)
  const due = members.flatMap(({ machine, pool }) => {
    const all = differences(machine, settingsOfPool(pools, pool), knownBehind(machine, record.bootstrap))
    const why = [
      ...all.map(sayDifference),
      ...(machine.power === 'stopped' && machine.group?.updatesBy !== 'replace' ? ['stopped → running'] : []),
    ]
    return why.length === 0 ? [] : { name: machine.name, why }
  })
  if (due.length === 0) return []
  const names = sayNames(due.map(({ name }) => name))
  const reasons = sayNames([...new Set(due.flatMap(({ why }) => why))], 3)
  return [
    `even without an edit, this spec would change ${counted(due.length, 'machine')} (${names}): ${reasons}. Read the plan before you run it`,
  ]
}
