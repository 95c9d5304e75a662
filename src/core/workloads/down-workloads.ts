import { replicaSetOf } from '../drain/detached.js'
import { podVerdict } from '../drain/filters.js'
import { sayEvictedFirst, startsFirst } from '../drain/start-first.js'
import { type Finding, impact } from '../findings/finding.js'
import type { PodRecord } from '../model/pods.js'
import { podName } from '../model/pods.js'
import type { WorkloadId } from '../model/workload-state.js'
import type { ImpactFacts } from './impact-facts.js'
import { guardOf, needsSuccessors } from './outage.js'
import { belongsToNode, mayFit, type Room } from './room.js'
import { repelsSuccessor, whyNoRoomBeside } from './successor-room.js'
import { byWorkload, isServing } from './workload.js'

const START_FIRST =
  'To start the new pod first, set drain.startFirst: auto. This needs the role noderoll-start-first (deploy/start-first.yaml)'

/** A workload whose Ready pods all run on one node that the rollout drains. */
export interface Exposed {
  readonly id: WorkloadId
  readonly node: string
  readonly serving: readonly PodRecord[]
  /** One of `serving`. */
  readonly pod: PodRecord
}

export function exposedWorkloads({ pods, drains }: Pick<ImpactFacts, 'pods' | 'drains'>): Exposed[] {
  return [...byWorkload(pods.filter((pod) => isServing(pod) && !belongsToNode(pod)))].flatMap(([id, serving]) => {
    const [pod] = serving
    const node = pod?.nodeName ?? ''
    const isExposed = pod !== undefined && drains.has(node) && serving.every(({ nodeName }) => nodeName === node)
    return isExposed ? [{ id, node, serving, pod }] : []
  })
}

/** True if `drain.startFirst: auto` tries to move the pods of this workload. */
export function isToMove({ serving, pod }: Exposed, facts: Omit<ImpactFacts, 'obstacles'>): boolean {
  const isEvicted = podVerdict(pod, facts.policy, facts).kind === 'evict'
  return (
    facts.policy.startFirst === 'auto' && isEvicted && replicaSetOf(pod) !== null && needsSuccessors(serving, facts)
  )
}

/** Returns why the successors of a workload cannot start first, or null if they can. */
export function whyNotMoved({ id, node, pod }: Exposed, facts: ImpactFacts, rooms: readonly Room[]): string | null {
  return facts.obstacles.get(id) ?? whyNoRoomBeside(pod, rooms, facts.drains.get(node)?.hasSpare === true)
}

export function* downWorkloads(facts: ImpactFacts, rooms: readonly Room[]): Iterable<Finding> {
  for (const exposed of exposedWorkloads(facts)) {
    const { id, node, serving } = exposed
    if (serving.some((pod) => startsFirst(pod, facts.policy)) || isGuarded(exposed, facts, rooms)) continue
    const which = serving.length === 1 ? 'its only Ready pod runs' : `all its ${serving.length} Ready pods run`
    const line = `${id} will be down until a new pod is Ready: ${which} on ${node}`
    if (!isToMove(exposed, facts)) {
      yield impact('workloadDown', id, line, mayStartFirst(exposed, facts, rooms) ? START_FIRST : null)
      continue
    }
    const why = whyNotMoved(exposed, facts, rooms)
    if (why !== null) yield impact('workloadDown', id, `${line}. drain.startFirst cannot move it, because ${why}`)
  }
}

function mayStartFirst(exposed: Exposed, facts: ImpactFacts, rooms: readonly Room[]): boolean {
  return (
    isToMove(exposed, { ...facts, policy: { ...facts.policy, startFirst: 'auto' } }) &&
    (exposed.pod.volumes ?? []).every(({ servesManyNodes }) => servesManyNodes) &&
    whyNotMoved(exposed, facts, rooms) === null
  )
}

function isGuarded({ node, serving, pod }: Exposed, facts: ImpactFacts, rooms: readonly Room[]): boolean {
  const { policy, drains } = facts
  // A pod that stays on its node ends with the machine, whatever its budget allows.
  if (podVerdict(pod, policy, facts).kind === 'skip') return false
  const guard = guardOf(serving, facts)
  const hasRoom = () => drains.get(node)?.hasSpare || rooms.some((room) => room.node.name !== node && mayFit(pod, room))
  if (guard === 'budget') return policy.onBlocked !== 'force' || (serving.length > 1 && hasRoom())
  return guard === 'pace' && hasRoom()
}

/** Names the pods that a selector of `drain.startFirst` selects, but that keep their own successors from starting. */
export function* repellingPods({ pods, drains, policy }: ImpactFacts, rooms: readonly Room[]): Iterable<Finding> {
  for (const pod of pods) {
    const drain = drains.get(pod.nodeName ?? '')
    if (drain === undefined || !startsFirst(pod, policy) || !repelsSuccessor(pod)) continue
    const why = whyNoRoomBeside(pod, rooms, drain.hasSpare)
    if (why !== null) yield impact('evictedFirst', podName(pod), sayEvictedFirst(pod, why))
  }
}
