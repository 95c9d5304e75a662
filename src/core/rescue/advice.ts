// The steps with which a person brings back what noderoll has left broken.

import { unseal } from '../drain/no-comeback.js'
import { mayStopFirst } from '../drain/way-to-move.js'
import type { Remedy } from '../findings/remedy.js'
import { union } from '../model/change.js'
import type { PodRecord } from '../model/pods.js'
import { awaitsUnseal } from '../model/pods.js'
import type { WorkloadId } from '../model/workload-state.js'
import { UNDO } from '../remedies/for-changes.js'
import { bounded, sayNames } from '../text/lists.js'
import { onlyOthersRun } from '../workloads/blame.js'
import type { Judged } from '../workloads/judgement.js'
import { isServing } from '../workloads/pod-health.js'
import type { Surroundings } from '../workloads/surroundings.js'
import { byWorkload, withoutKind } from '../workloads/workload.js'
import { failingOnUnchanged } from './failing-pods.js'

const MOST_PODS = 20
const STOP = '{"spec":{"activeDeadlineSeconds":1}}'

export interface LeftBroken {
  /** They fail on changed nodes. */
  readonly failing: readonly PodRecord[]
  /** Those of them that an unchanged node could run. */
  readonly movable: readonly PodRecord[]
  readonly judged: readonly Judged[]
  readonly moved: readonly WorkloadId[]
  readonly around: Surroundings
  /** The changed nodes that take new pods. */
  readonly open: readonly string[]
  readonly canUndo: boolean
}

export function rescueRemedies(left: LeftBroken): Remedy[] {
  const { failing, movable, judged, moved } = left
  const sealed = judged.flatMap(({ id, pods }) => (moved.includes(id) ? pods.filter(awaitsUnseal) : []))
  const staying = failing.filter(({ uid }) => !movable.some((pod) => pod.uid === uid))
  return [
    ...(sealed.length > 0 ? [unseal(sealed)] : []),
    ...byHand(movable.slice(0, MOST_PODS), left),
    ...withoutRefuge(staying, left),
    ...(failing.length + sealed.length === 0 ? forClients(left) : []),
  ]
}

function byHand(pods: readonly PodRecord[], { open }: LeftBroken): Remedy[] {
  const cordon = ['kubectl', 'cordon', ...bounded(open)]
  const [command, ...further] = [...(open.length > 0 ? [cordon] : []), ...pods.map(commandToEnd)]
  if (pods.length === 0 || command === undefined) return []
  const afterwards = open.length > 0 ? ' (afterwards, uncordon the nodes)' : ''
  const text = `bring ${sayWorkloads(pods)} back on unchanged nodes${afterwards}`
  return [{ kind: 'repair', text, command, ...(further.length > 0 && { further }) }]
}

/** After a deletion, a ReplicaSet would start a second writer beside the first. */
function commandToEnd(pod: PodRecord): string[] {
  const named = ['pod', pod.name, '-n', pod.namespace]
  return mayStopFirst(pod) ? ['kubectl', 'patch', ...named, '-p', STOP] : ['kubectl', 'delete', ...named]
}

function withoutRefuge(pods: readonly PodRecord[], { canUndo }: LeftBroken): Remedy[] {
  if (pods.length === 0) return []
  const why = `if the change has broken ${sayWorkloads(pods)} (no unchanged node can take those pods)`
  if (canUndo) return [{ ...UNDO, text: `${UNDO.text}, ${why}` }]
  const nodes = sayNames(union(pods.flatMap(({ nodeName }) => nodeName ?? [])))
  return [{ kind: 'repair', text: `take the change back on ${nodes} by hand, ${why}` }]
}

/** noderoll moves no working server on a guess. */
function forClients({ judged, around, canUndo }: LeftBroken): Remedy[] {
  const mayLackServer = (one: Judged): PodRecord[] =>
    failingOnUnchanged(one).filter((pod) => pod.hasStarted && !isServing(pod) && !onlyOthersRun(one.available, pod))
  const clients = judged.filter(({ verdict }) => verdict === 'harmed').flatMap(mayLackServer)
  if (clients.length === 0) return []
  const when = `if ${sayWorkloads(clients)} needs a server that runs on a changed node`
  if (canUndo) return [{ ...UNDO, text: `${UNDO.text}, ${when}` }]
  // The unchanged nodes may lack the room for more.
  const latest = bounded([...around.changed.keys()].reverse().slice(0, around.unchanged.size))
  const command = ['kubectl', 'drain', ...latest, '--ignore-daemonsets']
  return [{ kind: 'repair', text: `drain the nodes that changed last, ${when}`, command }]
}

function sayWorkloads(pods: readonly PodRecord[]): string {
  return sayNames([...byWorkload(pods).keys()].map(withoutKind))
}
