import type { Difference } from '../model/difference.ts'
import { type Machine, usualStrategy } from '../model/machine.ts'
import type { Member, Need } from '../model/member.ts'
import type { PoolSettings } from '../model/pool.ts'
import { differences } from '../pools/differences.ts'

/** Returns the need of a machine that gets these settings, and all in `behind`, with its usual strategy. */
export function needOf(machine: Machine, wants: PoolSettings, behind: readonly Difference[]): Need {
  return {
    strategy: usualStrategy(machine),
    wants,
    behind,
    differences: differences(machine, wants, behind),
    drains: machine.host?.needsDrain ?? true,
  }
}

/** Returns the same member, compared with other settings. */
export function comparedWith(member: Member, wants: PoolSettings): Member {
  const { machine, need } = member
  return { ...member, need: { ...need, wants, differences: differences(machine, wants, need.behind) } }
}
