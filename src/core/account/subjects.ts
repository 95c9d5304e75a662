import type { Member } from '../model/member.ts'
import type { NodeRecord } from '../model/node.ts'

/** A VM, or all roles of a host. */
export interface Subject {
  readonly name: string
  readonly node: NodeRecord | null
  readonly roles: readonly [Member, ...Member[]]
}

export function subjectsOf(members: readonly Member[]): Subject[] {
  const found = new Map<string, Subject>()
  for (const member of members) {
    const { host, name, id } = member.machine
    const key = host === undefined ? `${id} ${member.node?.name}` : name
    const earlier = found.get(key)
    const node = member.node ?? earlier?.node ?? null
    found.set(key, { name: node?.name ?? name, node, roles: [member, ...(earlier?.roles ?? [])] })
  }
  return [...found.values()]
}
