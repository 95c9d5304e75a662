import { type Finding, warning } from '../findings/finding.ts'
import type { Member } from '../model/member.ts'
import { sayNames } from '../text/lists.ts'

/** Covers hosts and the VMs of a driver. The provider of a cloud knows the owner of a machine, and has its own rules. */
export function managedNodeWarnings(changed: readonly Member[]): Finding[] {
  const managed = changed.flatMap(({ machine, node }) =>
    node?.managedBy && (machine.host || machine.hasNoTags) ? { name: node.name, ...node.managedBy } : [],
  )
  return [...new Map(managed.map(({ sign, tool }) => [sign, tool]))].map(([sign, tool]) => {
    const names = sayNames([...new Set(managed.filter((one) => one.sign === sign).map(({ name }) => name))])
    return warning(
      'managedNodes',
      names,
      `${tool} manages ${names} (${sign}). It can replace a node that is down, and a new node lacks this change`,
      `Make the change with ${tool}, and list such nodes in skipNodes`,
    )
  })
}
