import type { LossPolicy } from '../../core/drain/permit.ts'
import { withRulesOf } from '../../core/forecast/hidden-rules.ts'
import { withHostFiles } from '../../core/forecast/old-nodes.ts'
import type { PodRecord } from '../../core/model/pods.ts'
import { volumeReader } from '../cluster/read-volumes.ts'
import type { Step } from '../run/define-step.ts'
import { readOwner } from './read-owner.ts'

/** The result names the workloads whose files would end with the node of some pods. */
export function hostFilesReader(step: Step, policy: LossPolicy): (pods: readonly PodRecord[]) => Promise<string[]> {
  const [{ cluster }, { signal }, volumes] = [step.connections, step.attempt, volumeReader(step)]
  return async (pods) => {
    const having = (await volumes.addTo(pods)).filter((pod) => withHostFiles([pod], policy).length > 0)
    const marked = having.map(async (pod) => withRulesOf(pod, await readOwner(cluster, pod, signal)))
    return withHostFiles(await Promise.all(marked), policy)
  }
}
