import type { Difference } from '../model/difference.js'
import { type Machine, usualStrategy } from '../model/machine.js'
import type { Member, Need } from '../model/member.js'
import type { PoolSettings } from '../model/pool.js'
import { differences } from '../pools/differences.js'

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
