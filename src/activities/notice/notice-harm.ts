import type { Drained } from '../../api/activities.ts'
import type { NoticeHarm } from '../../api/notices.ts'
import { NO_LOSS } from '../../core/drain/permit.ts'
import { union } from '../../core/model/change.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import { type PodRecord, podName } from '../../core/model/pods.ts'
import type { DrainPolicy } from '../../core/model/spec.ts'
import { bounded } from '../../core/text/lists.ts'
import { belongsToNode } from '../../core/workloads/room.ts'
import { readLocalVolumes } from '../data/data-loss.ts'
import { hostFilesReader } from '../data/host-files.ts'
import { PodGate } from '../data/pod-gate.ts'
import type { Step } from '../run/define-step.ts'

/** Runs the drain of a notice. A pod stays if a restart keeps its data, and the result names what nothing can keep. */
export async function withHarm(
  step: Step,
  node: NodeRecord,
  policy: DrainPolicy,
  drain: (policy: DrainPolicy) => Promise<Drained>,
): Promise<NoticeHarm & Pick<Drained, 'evicted'>> {
  const pods = await step.connections.cluster.podsOn(node.name, step.attempt.signal)
  const [gate, kept]: [PodGate, PodRecord[]] = [new PodGate(step, policy), []]
  for (const pod of pods) if (policy.keepsDisk && !belongsToNode(pod) && (await gate.keepsForData(pod))) kept.push(pod)

  const { evicted, warnings, losses } = await drain({ ...policy, keptPods: kept.map(({ uid }) => uid) })
  const onDisk = policy.keepsDisk ? [] : await dataOnDisk(step, node, pods)
  const lost = { data: bounded(union(losses?.data ?? [], onDisk)), pods: losses?.pods ?? [] }
  return {
    evicted,
    ...(kept.length > 0 && { staying: bounded(kept.map(podName)) }),
    ...(lost.data.length + lost.pods.length > 0 && { lost }),
    ...(warnings.length > 0 && { warnings: bounded(warnings) }),
  }
}

async function dataOnDisk(step: Step, node: NodeRecord, pods: readonly PodRecord[]): Promise<string[]> {
  const [files, volumes] = await Promise.all([hostFilesReader(step, NO_LOSS)(pods), readLocalVolumes(step)])
  return [...files, ...(volumes.kind === 'read' ? volumes.on(node).map(({ name }) => `pv/${name}`) : [])]
}
