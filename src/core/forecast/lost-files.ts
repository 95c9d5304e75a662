import { podVerdict } from '../drain/filters.ts'
import {
  givingUp,
  hostPathsOf,
  lostData,
  nameToAccept,
  type PodData,
  sayData,
  unacceptedData,
} from '../drain/pod-data.ts'
import { tiedPods } from '../drain/ties.ts'
import type { Effect } from '../findings/effects.ts'
import { type Finding, refusal, withRemedies } from '../findings/finding.ts'
import type { Remedy } from '../findings/remedy.ts'
import { groupBy, groupPairs } from '../model/group-by.ts'
import { type PodRecord, podName } from '../model/pods.ts'
import { bounded, sayNames } from '../text/lists.ts'
import { belongsToNode } from '../workloads/room.ts'
import { isFinished, workloadOf } from '../workloads/workload.ts'
import { drainedAmong, type ImpactFacts } from './impact-facts.ts'

type DataFacts = Pick<ImpactFacts, 'pods' | 'nodes' | 'drains' | 'policy' | 'daemonSets' | 'silentSeconds'>

interface Loss {
  readonly pod: PodRecord
  readonly isEvicted: boolean
  readonly lost: readonly PodData[]
  readonly unaccepted: readonly PodData[]
}

const MOST_WORKLOADS = 20

function lossesOf(facts: DataFacts): Loss[] {
  const mayHold = (pod: PodRecord): boolean => pod.emptyDir || !!pod.ephemeralPaths || hostPathsOf(pod).length > 0
  const pods = facts.pods.filter((pod) => facts.drains.has(pod.nodeName ?? '') && mayHold(pod))
  const tied = new Set(
    tiedPods(
      pods.filter((pod) => hostPathsOf(pod).length > 0),
      facts.nodes,
    ),
  )
  return pods.map((pod) => {
    const verdict = podVerdict(pod, facts.policy, facts)
    const isEvicted =
      !belongsToNode(pod) && (verdict.kind === 'evict' || (verdict.kind === 'refuse' && verdict.cause === 'data'))
    const fate = { ...facts.drains.get(pod.nodeName ?? ''), isEvicted, moves: isEvicted && !tied.has(pod) }
    return { pod, isEvicted, lost: lostData(pod, fate), unaccepted: unacceptedData(pod, fate, facts.policy) }
  })
}

/** Returns the data that the drains would lose and that nobody has given up, by the name that accepts it. */
export function dataAtRisk(facts: DataFacts): Map<string, PodData[]> {
  return groupPairs(
    lossesOf(facts).flatMap(({ pod, unaccepted }) => unaccepted.map((one) => [nameToAccept(pod), one] as const)),
  )
}

/** One refusal has all names, so that one step gets past it. */
export function dataRefusal(facts: DataFacts): Finding[] {
  const atRisk = dataAtRisk(facts)
  if (atRisk.size === 0) return []
  const all = sayNames(
    [...atRisk].map(([name, data]) => `${name} in ${sayData(data)}`),
    MOST_WORKLOADS,
  )
  const remedies: Remedy[] = [
    { kind: 'repair', text: 'move that data to a PersistentVolume' },
    givingUp(bounded([...atRisk.keys()]), facts.policy, 'that data is lost'),
  ]
  return [withRemedies(refusal('dataLost', 'cluster', `a drain would lose the data of ${all}`), remedies)]
}

/** Names the accepted losses of a place, with the nodes and paths of each workload. */
function accepted(facts: ImpactFacts, place: PodData['place']): Pick<Effect, 'subject' | 'nodes' | 'volumes'>[] {
  const hasPlace = ({ pod, isEvicted, lost }: Loss): boolean => {
    const hasScratch = place === 'emptyDir' ? pod.emptyDir : place === 'ephemeral volume' && !!pod.ephemeralPaths
    return lost.some((one) => one.place === place) || (hasScratch && isEvicted && !pod.runsToEnd && !isFinished(pod))
  }
  const losses = lossesOf(facts).filter((one) => one.unaccepted.length === 0 && hasPlace(one))
  return [...groupBy(losses, ({ pod }) => workloadOf(pod) ?? `pod ${podName(pod)}`)].map(([subject, own]) => {
    const volumes = [
      ...new Set(own.flatMap(({ lost }) => lost.flatMap((one) => (one.place === place ? one.path : [])))),
    ]
    return {
      subject,
      nodes: drainedAmong(
        own.map(({ pod }) => pod),
        facts,
      ),
      ...(volumes.length > 0 && { volumes }),
    }
  })
}

/** Names the workloads whose next pod can start without its files. All nodes may share that folder. */
export function filesLeftBehind(facts: ImpactFacts): Effect<'dataLeftBehind'>[] {
  return accepted(facts, 'hostPath').map((about) => ({
    ...about,
    code: 'dataLeftBehind',
    does: 'may start on another node, without the files in its hostPath',
    summary: 'may start on another node, without the files in their hostPath',
    remedy: 'Unless all nodes share that folder, tie the pod to its node, or move the files to a volume',
  }))
}

type Erased = Effect<'emptyDirErased' | 'scratchErased'>

/** Names the workloads that lose an emptyDir or a generic ephemeral volume. Those that may keep data there come first. */
export function erasedEmptyDirs(facts: ImpactFacts): Erased[] {
  return (['emptyDir', 'ephemeral volume'] as const).flatMap((volume) =>
    accepted(facts, volume)
      .sort((a, b) => Number(!a.volumes) - Number(!b.volumes))
      .map((about): Erased => {
        if (!about.volumes) {
          const does = `will lose an ${volume} that probably has only scratch files`
          return {
            ...about,
            code: 'scratchErased',
            does,
            summary: 'erased, but probably only scratch files',
            remedy: null,
          }
        }
        const [does, summary] = [`will lose the data in its ${volume}`, `erased with their ${volume}`]
        const remedy = 'To keep that data, copy it to a PersistentVolume first'
        return { ...about, code: 'emptyDirErased', does, summary, remedy }
      }),
  )
}
