import { impact } from '../findings/effects.ts'
import type { Finding } from '../findings/finding.ts'
import { withoutKind } from '../model/workload-state.ts'
import { wordsFor } from '../text/job-words.ts'
import { isServing } from '../workloads/pod-health.ts'
import { belongsToNode } from '../workloads/room.ts'
import { byWorkload } from '../workloads/workload.ts'
import { withLength } from './down-workloads.ts'
import type { ImpactFacts } from './impact-facts.ts'

/** No drain moves the pod of a DaemonSet. If it is the only one, its service ends with the machine. */
export function loneDaemons({ pods, drains, drain }: Pick<ImpactFacts, 'pods' | 'drains' | 'drain'>): Finding[] {
  const words = wordsFor({ drain })
  return [...byWorkload(pods.filter((pod) => belongsToNode(pod) && isServing(pod)))].flatMap(([id, [pod, second]]) => {
    const node = pod?.nodeName ?? ''
    if (second !== undefined || drains.get(node)?.hasSpare !== false) return []
    const finding = impact(
      'workloadDown',
      id,
      `${id} will be down until ${node} is ${words.back}: its only Ready pod runs there`,
    )
    return withLength(finding, 'untilBack', `${withoutKind(id)} (${node})`, words)
  })
}
