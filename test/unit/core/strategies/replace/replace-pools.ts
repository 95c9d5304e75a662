import type { Member } from '../../../../../src/core/model/member.ts'
import type { ReplacePool } from '../../../../../src/core/strategies/replace/replace-pool.ts'
import type { SurgeBounds } from '../../../../../src/core/strategies/replace/surge-bounds.ts'
import { CORDONED_BY_US } from '../../../../support/builders.ts'

export const NOT_READY = { node: { ready: 'notReady' as const } }
export const CORDONED = { node: { unschedulable: true, marks: CORDONED_BY_US } }

interface Situation extends Partial<SurgeBounds> {
  /** Old machines that wait for their replacement. */
  readonly old?: readonly Member[]
  /** Machines that noderoll is replacing, and that still exist. */
  readonly surging?: readonly Member[]
  readonly direct?: readonly Member[]
  /** The number of machines that noderoll has deleted and not yet replaced. */
  readonly deleted?: number
  readonly others?: readonly Member[]
}

/** Returns a pool. By default, the wanted number of machines is the current number. */
export function aReplacePool(situation: Situation): ReplacePool {
  const { old = [], surging = [], direct = [], deleted = 0, others = [], surge = 0, unavailable = 0 } = situation
  const members = [...old, ...surging, ...direct, ...others]
  const idOf = ({ machine }: Member) => machine.id
  return {
    members,
    old,
    running: [
      ...surging.map((member) => ({ machineId: idOf(member), surge: true })),
      ...direct.map((member) => ({ machineId: idOf(member), surge: false })),
      ...Array.from({ length: deleted }, (_, index) => ({ machineId: `deleted-${index}`, surge: false })),
    ],
    bounds: { wanted: situation.wanted ?? members.length, surge, unavailable },
  }
}
