import { podVerdict } from '../drain/filters.js'
import { type Finding, impact } from '../findings/finding.js'
import { withSummary } from '../findings/summaries.js'
import { type PodRecord, podName } from '../model/pods.js'
import { withoutScratch } from '../model/scratch.js'
import { sayNames } from '../text/lists.js'
import { isFinished, withoutKind, workloadOf } from '../workloads/workload.js'
import type { ImpactFacts } from './impact-facts.js'

const MOST_PATHS = 2

type Volume = 'emptyDir' | 'ephemeral volume'

/** Names the workloads that lose an emptyDir or a generic ephemeral volume. */
export function erasedEmptyDirs(facts: ImpactFacts): Finding[] {
  return [...erased('emptyDir', facts), ...erased('ephemeral volume', facts)]
}

/** The workloads that may keep data there come first. */
function erased(volume: Volume, facts: ImpactFacts): Finding[] {
  const pathsOf = new Map<string, Set<string>>()
  for (const pod of facts.pods.filter((one) => loses(volume, one, facts))) {
    const id = workloadOf(pod) ?? `pod ${podName(pod)}`
    const paths = withoutScratch(volume === 'emptyDir' ? pod.emptyDirPaths : pod.ephemeralPaths)
    pathsOf.set(id, new Set([...(pathsOf.get(id) ?? []), ...paths]))
  }
  return [
    ...[...pathsOf].flatMap(([id, paths]) =>
      paths.size > 0 ? erasedData(id, volume, sayNames([...paths], MOST_PATHS)) : [],
    ),
    ...[...pathsOf].flatMap(([id, paths]) => (paths.size > 0 ? [] : erasedScratch(id, volume))),
  ]
}

function loses(volume: Volume, pod: PodRecord, facts: ImpactFacts): boolean {
  const drain = facts.drains.get(pod.nodeName ?? '')
  if (drain === undefined || !(volume === 'emptyDir' ? pod.emptyDir : pod.ephemeralPaths)) return false
  // The plan has its own line for a job.
  const endsAnyway = pod.terminating || isFinished(pod) || pod.runsToEnd
  const { kind } = podVerdict(pod, facts.policy, facts)
  return !endsAnyway && (kind === 'evict' || (kind === 'skip' && volume === 'emptyDir' && drain.erasesDisk === true))
}

function erasedData(id: string, volume: Volume, paths: string): Finding {
  const reason = `${id} will lose the data in its ${volume} (${paths})`
  const finding = impact('emptyDirErased', id, reason, 'To keep that data, copy it to a PersistentVolume first')
  return withSummary(finding, `erased with their ${volume}`, [`${withoutKind(id)} (${paths})`])
}

function erasedScratch(id: string, volume: Volume): Finding {
  const finding = impact('scratchErased', id, `${id} will lose an ${volume} that probably has only scratch files`)
  return withSummary(finding, 'erased, but probably only scratch files', [withoutKind(id)])
}
