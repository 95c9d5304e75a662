import { impact } from '../findings/effects.js'
import type { Finding } from '../findings/finding.js'
import { withoutKind } from '../model/workload-state.js'
import { wordsFor } from '../text/job-words.js'
import { isServing } from '../workloads/pod-health.js'
import { belongsToNode } from '../workloads/room.js'
import { byWorkload } from '../workloads/workload.js'
import { withLength } from './down-workloads.js'
import type { ImpactFacts } from './impact-facts.js'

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
