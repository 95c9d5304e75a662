import { NoderollError } from '../client/noderoll-error.ts'
import type { Scope } from '../core/check/scope.ts'
import { parseSelector } from '../core/model/label-selector.ts'
import type { NodeDrain } from '../core/model/node-drain.ts'
import { namespacesOf, type PodRecord } from '../core/model/pods.ts'
import { sayNames } from '../core/text/lists.ts'
import { matchesPattern } from '../core/text/pattern.ts'
import { PortError } from '../ports/errors.ts'
import type { KubernetesApi } from '../providers/kubernetes/client/api.ts'
import { list } from '../providers/kubernetes/client/objects.ts'
import { readNode } from '../providers/kubernetes/nodes/node-record.ts'

export interface Asked extends Scope {
  readonly context: string
  readonly nodes: readonly string[]
  readonly selector: string | undefined
  readonly to: string | undefined
  readonly autoscaler: boolean
  readonly isDryRun: boolean
  /** About a kubeconfig that only the check accepts. */
  readonly warnings: readonly string[]
}

/** Returns the selection as `noderoll drain` takes it. Throws if it is not valid. */
export function drainOf({ nodes, selector, to, autoscaler, ignore }: Asked): NodeDrain {
  if (selector && nodes.length > 0) throw new NoderollError('usage', 'name either nodes or --selector, not both')
  if (to !== undefined && !selector && nodes.length === 0)
    throw new NoderollError('usage', '--to needs the old nodes; name them, or their labels with --selector')
  const unclear = to === undefined ? undefined : [to, selector || to].find((one) => parseSelector(one) === null)
  if (unclear !== undefined)
    throw new NoderollError('usage', `"${unclear}" is not a valid label selector; write, for example, pool=new`)
  const names = [...new Set(nodes.map((name) => name.replace(/^(nodes?|no)\//, '')))]
  return {
    ...(names.length > 0 ? { names } : { selector }),
    to,
    withoutRoom: autoscaler ? 'autoscaler' : undefined,
    ignore: to === undefined ? undefined : ignore,
  }
}

/** Returns the nodes that the user has asked for, or null for all. `known` is null if the nodes are not readable. */
export async function selectedNodes(
  api: KubernetesApi,
  context: string,
  { names: nodes = [], selector }: NodeDrain,
  known: readonly string[] | null,
  signal: AbortSignal,
): Promise<readonly string[] | null> {
  const none = (what: string): NoderollError =>
    new NoderollError('usage', `the context ${context} has no node ${what}; check that, and --context`)
  const unknown = nodes.filter((name) => known?.includes(name) === false)
  if (unknown.length > 0) throw none(sayNames(unknown))
  if (!selector) return nodes.length > 0 ? nodes : null
  const call = { doing: `list the nodes for --selector ${selector}`, path: '/api/v1/nodes' }
  const { items } = await list(api, { ...call, query: { labelSelector: selector } }, readNode, signal).catch(
    (cause) => {
      const isInvalid = cause instanceof PortError && cause.status === 400
      throw isInvalid ? new NoderollError('usage', `${cause.message}; write, for example, pool=db`, { cause }) : cause
    },
  )
  if (items.length === 0) throw none(`for --selector ${selector}`)
  return items.map(({ name }) => name)
}

/** Returns a warning for each namespace without a pod. Throws if none has one, because a typo must not pass as all clear. */
export function emptyNamespaces({ context, namespaces }: Asked, pods: readonly PodRecord[]): string[] {
  const known = namespaces.length === 0 ? [] : namespacesOf(pods)
  const empty = namespaces.filter((one) => !known.some((name) => matchesPattern(one, name)))
  const say = (names: readonly string[]): string =>
    `the context ${context} has no pod for --only-namespace ${sayNames(names)}`
  if (empty.length > 0 && empty.length === namespaces.length)
    throw new NoderollError('usage', `${say(empty)}; check that option, and --context`)
  return empty.length > 0 ? [say(empty)] : []
}
