import { AVOID_TAINT, isAvoidTaint } from '../../../core/marks/avoid.ts'
import type { NodeChange } from '../../../core/model/node.ts'
import { PortError } from '../../../ports/errors.ts'
import type { KubernetesApi } from '../client/api.ts'
import { get, objectIn } from '../client/objects.ts'
import { NODE, type WireNode } from './node-record.ts'

export function nodePath(name: string): string {
  return `/api/v1/nodes/${encodeURIComponent(name)}`
}

/**
 * Sends a merge patch. Throws a `PortError` of kind `conflict` if another client changed the node, or if the API server
 * did not store the whole patch.
 */
export async function patchNode(
  api: KubernetesApi,
  name: string,
  resourceVersion: string,
  change: NodeChange,
  signal: AbortSignal,
): Promise<WireNode> {
  const doing = `patch node ${name}`
  const path = nodePath(name)
  const { unschedulable, isAvoided, labels, annotations } = change
  // A merge patch replaces the whole list. The `resourceVersion` protects the taints of other clients.
  const taints =
    isAvoided === undefined ? undefined : taintsOf(await get(api, { doing, path }, NODE, signal), isAvoided)
  const spec = unschedulable === undefined && taints === undefined ? undefined : { unschedulable, taints }
  const body = { metadata: { resourceVersion, labels, annotations }, spec }
  const answered = objectIn(await api.call({ doing, method: 'PATCH', path, body }, signal), NODE, doing)
  const stored = await get(api, { doing: `read node ${name} after the patch`, path }, NODE, signal)
  const missing = new Set([...missingIn(answered, change), ...missingIn(stored, change)])
  if (missing.size === 0) return stored
  const why = `the API server accepted the patch, but did not store ${[...missing].join(', ')}`
  throw new PortError('conflict', `could not ${doing}: ${why}`)
}

function taintsOf({ spec }: WireNode, isAvoided: boolean): object[] {
  return [...(spec?.taints ?? []).filter((taint) => !isAvoidTaint(taint)), ...(isAvoided ? [AVOID_TAINT] : [])]
}

/** Compares the node with `change`, and returns the names of the fields that differ. */
function missingIn({ metadata, spec }: WireNode, change: NodeChange): string[] {
  const isCordonMissing = change.unschedulable !== undefined && change.unschedulable !== (spec?.unschedulable === true)
  return [
    ...(isCordonMissing ? ['spec.unschedulable'] : []),
    ...(change.isAvoided === !spec?.taints?.some(isAvoidTaint) ? ['spec.taints'] : []),
    ...differing(metadata.labels, change.labels),
    ...differing(metadata.annotations, change.annotations),
  ]
}

function differing(
  stored: Readonly<Record<string, string>> | null | undefined,
  wanted: Readonly<Record<string, string | null>> = {},
): string[] {
  return Object.keys(wanted).filter((key) => (stored?.[key] ?? null) !== wanted[key])
}
