// A fresh node gets its devices, drivers and labels from agents, and these remove its first taints.

import { rolesIn } from '../cluster/drain-roles.ts'
import { podsToMove } from '../drain/comeback.ts'
import { isNamedIn } from '../drain/job-runs.ts'
import { attention, type Finding, refusal } from '../findings/finding.ts'
import type { NodeRecord } from '../model/node.ts'
import type { NodeDrain } from '../model/node-drain.ts'
import { podName } from '../model/pods.ts'
import { sayReasons } from '../text/lists.ts'
import type { Pausable } from '../time/pausable.ts'
import { isStarting, timingOf } from '../workloads/pod-health.ts'
import { ListedPods } from '../workloads/pod-lookup.ts'
import { mayFit, roomOn } from '../workloads/room.ts'
import { byWorkload } from '../workloads/workload.ts'
import { caughtUp, nodesDuring } from './future-nodes.ts'
import { type ImpactFacts, SAME_SIZE } from './impact-facts.ts'
import { compareDaemonSets } from './new-nodes.ts'
import { whyNoNode } from './no-node.ts'
import { type MoveFacts, needsOfOldNodes } from './old-nodes.ts'
import { homelessRefusals } from './other-places.ts'
import { tryDrains } from './trial.ts'

type StartFacts = Pick<ImpactFacts, 'nodes' | 'pods' | 'policy' | 'workloads'> &
  Pick<MoveFacts, 'drain' | 'templates' | 'volumes'>

export const STILL_STARTING: Finding = refusal(
  'newNodesStarting',
  'move',
  'the agents of the new nodes may still be starting',
  'if so, repeat the move later, or raise workloads.timeout',
)

/** Returns the new nodes that are younger than `workloads.timeout`. */
export function freshAmong(targets: readonly NodeRecord[], timeoutSeconds: number, nowMs: number): NodeRecord[] {
  return targets.filter(({ createdAtMs = 0, busyWith }) => !busyWith && nowMs - createdAtMs < timeoutSeconds * 1000)
}

/** Says what a move waits for: the visible start of the `fresh` nodes, and then each objection that it may remove. */
export function* whyStarting(facts: StartFacts, fresh: readonly NodeRecord[]): Pausable<string[]> {
  const { nodes, drain, workloads } = facts
  const { sources } = rolesIn(nodes, drain)
  if (sources.length === 0 || fresh.length === 0) return []
  const { failing } = compareDaemonSets({ sources, targets: fresh, workloads, pods: new ListedPods(facts.pods) })
  const agents = failing.filter((pod) => !pod.ready && isStarting(pod, timingOf(workloads)))
  const visible = [
    ...fresh.flatMap(({ name, ready }) => (ready === 'ready' ? [] : `${name} is not Ready`)),
    ...agents.map((pod) => `the pod ${podName(pod)} is starting on ${pod.nodeName}`),
  ]
  if (visible.length > 0) return visible
  const now = yield* objections(facts)
  if (now.size === 0) return []
  const isFresh = new Set(fresh.map(({ name }) => name))
  const grown = nodes.map((node) => (isFresh.has(node.name) ? caughtUp(node, sources) : node))
  const later = yield* objections({ ...facts, nodes: grown })
  return [...now].flatMap(([key, why]) => (later.has(key) ? [] : `so far, ${why}`))
}

export function startingFindings({ starting = [] }: NodeDrain): Finding[] {
  const waits = `the move first waits for new nodes that may still be starting: ${sayReasons(starting, 1)}`
  return starting.length > 0
    ? [attention('newNodesStarting', 'move', waits, 'If that lasts, noderoll may still refuse the move')]
    : []
}

/** Returns the refusals and doubts that depend on the nodes, by their subject. */
function* objections(facts: StartFacts): Pausable<Map<string, string>> {
  const { nodes, drain, policy } = facts
  const [roles, pods] = [rolesIn(nodes, drain), new ListedPods(facts.pods)]
  const drains = new Map(roles.sources.map(({ name }) => [name, SAME_SIZE]))
  const during = { ...facts, drains, nodes: nodesDuring(drain, nodes) }
  const trial = yield* tryDrains({ ...during, budgets: [], daemonSets: new Set(), silentSeconds: 0 })
  const found = new Map<string, string>()
  for (const { subject, reason } of homelessRefusals(during, trial)) found.set(subject, reason)
  for (const { code, what, shown, name } of needsOfOldNodes({ ...facts, ...roles, pods, after: trial.after }))
    if (name && !isNamedIn(drain.ignore, name)) found.set(`${code} ${name}`, `${what} ${shown}`)

  // If a third pool has room, nothing else objects to a pool that takes no pod. A toleration of all taints shows nothing.
  const leaving = podsToMove([...drains.keys()], pods, policy).map((pod) => ({
    ...pod,
    tolerations: pod.tolerations.filter(({ key }) => key !== ''),
  }))
  const rooms = roles.targets.map((node) => roomOn(node, []))
  const [[id, [first] = []] = []] = byWorkload(leaving)
  if (first && !leaving.some((pod) => rooms.some((room) => mayFit(pod, room)))) {
    const cause = whyNoNode(first, { others: roles.targets, away: [], pods: new ListedPods([]) })
    found.set('pool', `no new node can run ${id}${cause ? `, because of ${cause.why}` : ''}`)
  }
  return found
}
