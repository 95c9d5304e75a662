import type { NodeRecord } from '../../../core/model/node.ts'

/** Words that some tools report instead of the real boot id. */
const HIDDEN = /^\W*(redacted|masked|removed|hidden|unknown|none|null|n\/a)\W*$/i

/** Longest accepted boot id. A Linux boot id has 36 characters, but a faulty node could report any text. */
const LONGEST = 200

/**
 * Sets a boot id to null if it cannot prove a restart, because it is hidden or several nodes share it. For example,
 * nodes that run as containers report the boot id of their host.
 */
export function withProvenBootIds(nodes: readonly NodeRecord[]): NodeRecord[] {
  const nodesWith = new Map<string | null, number>()
  for (const { bootId } of nodes) nodesWith.set(bootId, (nodesWith.get(bootId) ?? 0) + 1)
  return nodes.map((node) => withProvenBootId(node, nodesWith.get(node.bootId) !== 1))
}

export function withProvenBootId(node: NodeRecord, isShared: boolean): NodeRecord {
  return isShared || isBlank(node.bootId ?? '') ? { ...node, bootId: null } : node
}

/** True if an id is empty, too long, a word like `redacted`, or one repeated character (zeros, `xxxxxxxx-…`). */
export function isBlank(id: string): boolean {
  return id.length > LONGEST || /^(.?)\1*$/.test(id.replace(/[^A-Za-z0-9]/g, '')) || HIDDEN.test(id)
}
