import { NODES, type Node } from '../kinds/node.ts'
import { PODS, type Pod, withPodCondition } from '../kinds/pod.ts'
import { CSI_NODES } from '../kinds/volume.ts'
import { isTerminating } from '../objects/api-object.ts'
import { bindPod } from '../objects/binding.ts'
import type { ObjectIndex } from '../objects/object-index.ts'
import type { Change, Store } from '../objects/store.ts'
import type { Controller } from './controller.ts'
import { isWanted, preferenceFor, untolerated } from './node-fit.ts'
import { NodeRoom } from './node-room.ts'
import { spreadFilter } from './spread-fit.ts'
import { canAttachVolumes, reachesVolumes } from './volume-fit.ts'

/** The only key for `reconcile`, because each call of `reconcile` places all pending pods. */
const PENDING = 'pending'
const NAME = 'default-scheduler'

type Verdict = { readonly kind: 'fits'; readonly node: Node } | { readonly kind: 'not'; readonly why: string }

const BREAKS_SPREAD: Verdict = { kind: 'not', why: "node(s) didn't match pod topology spread constraints" }

/** Assigns each pending pod to a node that accepts it and has room. Prefers nodes with few pods. */
export class Scheduler implements Controller {
  readonly #store: Store
  readonly #podsByNode: ObjectIndex<Pod>

  constructor(store: Store, podsByNode: ObjectIndex<Pod>) {
    this.#store = store
    this.#podsByNode = podsByNode
  }

  keysOf({ resource, object, before, deleted }: Change): readonly string[] {
    if (resource === NODES || resource === CSI_NODES) return [PENDING]
    if (resource !== PODS) return []
    const isNew = before === null && (object as Pod).spec.nodeName === undefined
    // Run the scheduler after the deletion of a pod, because the deletion frees capacity for pending pods.
    return isNew || deleted ? [PENDING] : []
  }

  reconcile(): undefined {
    const waiting = this.#podsByNode
      .get('')
      .filter((pod) => !isTerminating(pod) && pod.spec.schedulerName === NAME)
      .sort((a, b) => (b.spec.priority ?? 0) - (a.spec.priority ?? 0) || ageOrder(a, b))
    if (waiting.length === 0) return
    const room = new NodeRoom(this.#store.list(NODES), (name) => this.#podsByNode.get(name))
    for (const pod of waiting) this.#place(pod, room)
  }

  #place(pod: Pod, room: NodeRoom): void {
    const keepsSpread = spreadFilter(pod, room)
    const verdicts = room.nodes.map((node): Verdict => {
      const verdict = judge(pod, node, room, this.#store)
      return verdict.kind === 'not' || keepsSpread(node) ? verdict : BREAKS_SPREAD
    })
    const fitting = verdicts.flatMap((verdict) => (verdict.kind === 'fits' ? [verdict.node] : []))
    const node = best(pod, fitting, room)
    if (node === undefined) {
      this.#sayWhyNot(pod, verdicts)
      return
    }
    const { namespace = '', name } = pod.metadata
    bindPod(this.#store, namespace, name, { target: { kind: NODES.kind, name: node.metadata.name } })
    room.take(node.metadata.name, pod)
  }

  #sayWhyNot(pod: Pod, verdicts: readonly Verdict[]): void {
    const counts = new Map<string, number>()
    for (const verdict of verdicts) {
      if (verdict.kind === 'not') counts.set(verdict.why, (counts.get(verdict.why) ?? 0) + 1)
    }
    const said = [...counts].map(([why, count]) => `${count} ${why}`).sort()
    const message = `0/${verdicts.length} nodes are available: ${said.join(', ') || 'there are none'}.`
    const before = pod.status.conditions?.find(({ type }) => type === 'PodScheduled')
    if (before?.message === message) return
    const condition = { type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message } as const
    this.#store.put(PODS, withPodCondition(pod, condition))
  }
}

function judge(pod: Pod, node: Node, room: NodeRoom, store: Store): Verdict {
  const not = (why: string): Verdict => ({ kind: 'not', why })
  if (!isWanted(pod.spec, node)) return not("node(s) didn't match Pod's node affinity/selector")
  if (node.spec.unschedulable === true && untolerated(pod.spec, cordoned(node), ['NoSchedule']).length > 0) {
    return not('node(s) were unschedulable')
  }
  const [taint] = untolerated(pod.spec, node, ['NoSchedule', 'NoExecute'])
  if (taint !== undefined) return not(`node(s) had untolerated taint {${taint.key}: ${taint.value ?? ''}}`)
  if (!reachesVolumes(store, pod, node)) return not("node(s) didn't match PersistentVolume's node affinity")
  if (room.hasUnwantedPod(pod, node.metadata.name)) return not("node(s) didn't match pod anti-affinity rules")
  const lacking = room.lackingFor(pod, node)
  if (lacking !== null) return not(lacking)
  if (!canAttachVolumes(store, pod, node, room.listOn(node.metadata.name)))
    return not('node(s) exceed max volume count')
  return { kind: 'fits', node }
}

/**
 * Returns a copy of the node whose only taint is `node.kubernetes.io/unschedulable`. The stored node may not have this
 * taint yet.
 */
function cordoned(node: Node): Node {
  const taints = [{ key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' }] as const
  return { ...node, spec: { ...node.spec, taints } }
}

/**
 * From pkg/scheduler/apis/config/v1/default_plugins.go of Kubernetes. `twin` stands for the default spread (2) and the
 * free resources (1), which the real scheduler gives only in part.
 */
const WEIGHTS = { taint: 3, nodeAffinity: 2, antiAffinity: 2, twin: 1.5 }

/** Returns the node with the best score. The next criteria are the fewest pods of the same owner, then the fewest pods. */
function best(pod: Pod, nodes: readonly Node[], room: NodeRoom): Node | undefined {
  let winner: { readonly node: Node; readonly rank: readonly number[] } | undefined
  const taintsOn = (node: Node): number => untolerated(pod.spec, node, ['PreferNoSchedule']).length
  const mostTaints = Math.max(1, ...nodes.map(taintsOn))
  const mostPreferred = Math.max(1, ...nodes.map((node) => preferenceFor(pod.spec, node)))
  for (const node of nodes) {
    const { name } = node.metadata
    const cost =
      WEIGHTS.taint * (taintsOn(node) / mostTaints) -
      WEIGHTS.nodeAffinity * (preferenceFor(pod.spec, node) / mostPreferred) +
      WEIGHTS.antiAffinity * Number(room.hasDislikedPod(pod, name)) +
      WEIGHTS.twin * Math.min(1, room.siblingsOn(name, pod))
    const rank = [cost, room.siblingsOn(name, pod), room.podsOn(name)]
    if (winner === undefined || isLess(rank, winner.rank)) winner = { node, rank }
  }
  return winner?.node
}

function isLess(rank: readonly number[], other: readonly number[]): boolean {
  const index = rank.findIndex((value, at) => value !== other[at])
  return index >= 0 && (rank[index] ?? 0) < (other[index] ?? 0)
}

function ageOrder(a: Pod, b: Pod): number {
  return Number(a.metadata.resourceVersion) - Number(b.metadata.resourceVersion)
}
