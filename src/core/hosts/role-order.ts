import type { How } from '../model/batch.ts'
import { type MachineType, TYPE_ORDER } from '../model/machine.ts'
import { type Member, roleOf } from '../model/member.ts'

/** The recovery of a host installs the new versions, so it must wait for the earlier roles (KTRW-04). */
export function waitsForRole({ machine }: Member, role: MachineType): boolean {
  return machine.host !== undefined && TYPE_ORDER.indexOf(machine.host.role) > TYPE_ORDER.indexOf(role)
}

/** Moves each recovery that must wait to the start of its role in `outOfDate`. */
export function inRoleOrder<T extends { readonly member: Member; readonly how: How }>(
  recovery: T[],
  outOfDate: T[],
): { recovery: T[]; outOfDate: T[] } {
  const role = outOfDate[0] && roleOf(outOfDate[0].member)
  const later = recovery.filter(({ member, how }) => role !== undefined && how === 'roll' && waitsForRole(member, role))
  if (later.length === 0) return { recovery, outOfDate }
  return {
    recovery: recovery.filter((work) => !later.includes(work)),
    outOfDate: TYPE_ORDER.flatMap((type) => [...later, ...outOfDate].filter(({ member }) => roleOf(member) === type)),
  }
}
