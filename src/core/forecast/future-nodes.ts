// The nodes as the scheduler sees them while a job drains some for good.

import { matches, rolesIn } from '../cluster/drain-roles.ts'
import { asWorking } from '../drain/ties.ts'
import { parseSelector } from '../model/label-selector.ts'
import type { NodeRecord } from '../model/node.ts'
import type { NodeDrain } from '../model/node-drain.ts'
import type { LabelSelector } from '../model/pods.ts'
import { allocatableOf, devicesIn } from '../model/resources.ts'
import { namesTheNode } from '../offer/placement.ts'

const OF_PLACE = /^(topology|failure-domain)\./
/** Platforms and installers put the name of a pool into several labels. */
const OF_POOL = /pool|group/i

/** Closes the `sources`, and adds the nodes that an autoscaler may add, or that the starting ones may become. */
export function nodesDuring(
  drain: NodeDrain,
  nodes: readonly NodeRecord[],
  sources: readonly NodeRecord[] = rolesIn(nodes, drain).sources,
): NodeRecord[] {
  const old = new Set(sources)
  const closed = nodes.map((node) => (old.has(node) ? { ...node, unschedulable: true } : node))
  if (drain.starting?.length) return [...closed, ...sources.map((node) => likeOldNode(node, drain))]
  if (drain.withoutRoom !== 'autoscaler') return closed
  const [largest] = nodes.filter(matches(drain.to)).sort((a, b) => (b.memoryMiB ?? 0) - (a.memoryMiB ?? 0))
  // One NodePool of Karpenter has nodes of many kinds, so those that exist do not show what it can add.
  const isOpenEnded = largest === undefined || largest.managedBy?.tool === 'Karpenter'
  const added = sources.flatMap((node) => [
    ...(largest ? [likeNewNode(largest, node)] : []),
    ...(isOpenEnded ? [likeOldNode(node, drain)] : []),
  ])
  return [...closed, ...added]
}

/** Returns a starting node with all that the agents have given the old nodes. An amount that it has already stays. */
export function caughtUp(node: NodeRecord, sources: readonly NodeRecord[]): NodeRecord {
  const devices = sources.flatMap(({ allocatable }) => Object.entries(devicesIn(allocatable)))
  const most = devices.sort(([, a], [, b]) => a - b)
  return {
    ...asWorking({ ...node, taints: node.taints.filter((one) => sources.some(({ taints }) => taints.includes(one))) }),
    labels: { ...Object.fromEntries(sources.flatMap(ownLabels)), ...node.labels },
    allocatable: { ...node.allocatable, ...Object.fromEntries(most), ...devicesIn(node.allocatable) },
    drivers: [...new Set([node, ...sources].flatMap(({ drivers = [] }) => drivers))],
  }
}

function likeNewNode(target: NodeRecord, old: NodeRecord): NodeRecord {
  const place = ownLabels(old).filter(([key]) => OF_PLACE.test(key))
  const labels = Object.fromEntries([...ownLabels(target), ...place])
  return future(target, `a new node for ${old.name}`, labels, { largestPod: allocatableOf(target) })
}

/** The old node stands in for all that `--to` does not say. */
function likeOldNode(old: NodeRecord, { selector, to }: NodeDrain): NodeRecord {
  const wanted = requirementsOf(to)
  const names = [...wanted, ...(to ? requirementsOf(selector) : [])].map(({ key }) => old.labels[key])
  const namesOldPool = ([key, value]: [string, string]): boolean =>
    wanted.some((one) => one.key === key) || (OF_POOL.test(key) && names.includes(value))
  const labels = Object.fromEntries([
    ...ownLabels(old).filter((label) => !namesOldPool(label)),
    ...wanted.flatMap(({ key, operator, values }) => (operator === 'In' ? [[key, values[0]]] : [])),
  ])
  return future(old, `a node like ${old.name}`, labels, {})
}

function future(
  model: NodeRecord,
  name: string,
  labels: NodeRecord['labels'],
  limits: NonNullable<NodeRecord['future']>,
): NodeRecord {
  const allocatable = Object.fromEntries(Object.keys(devicesIn(model.allocatable)).map((device) => [device, Infinity]))
  const unsized = { ...asWorking(model), cpu: null, memoryMiB: null, allocatable }
  return { ...unsized, name, labels, unschedulable: false, future: limits }
}

function ownLabels(node: NodeRecord): [string, string][] {
  return Object.entries(node.labels).filter(([key]) => !namesTheNode(key, node))
}

function requirementsOf(selector = ''): LabelSelector['matchExpressions'] {
  return parseSelector(selector)?.matchExpressions ?? []
}
