import { selectsPod } from '../drain/filters.ts'
import { toleratesCordon } from '../drain/returning.ts'
import { asReturned, tiedPods } from '../drain/ties.ts'
import { type Finding, warning, withRemedies } from '../findings/finding.ts'
import type { Remedy } from '../findings/remedy.ts'
import { awaitsTestPod } from '../groups/untested-mark.ts'
import { isMarked } from '../model/marks.ts'
import { isOutOfDate, type Member, nameOf } from '../model/member.ts'
import type { NodeRecord } from '../model/node.ts'
import { type PodRecord, podName } from '../model/pods.ts'
import { isIncluded, type RolloutSpec } from '../model/spec.ts'
import { isWatched } from '../offer/offer-of-node.ts'
import { uncordoning } from '../remedies/of-uncordon.ts'
import { isToDelete } from '../strategies/rules.ts'
import { isServing } from '../workloads/pod-health.ts'
import { workloadPolicy } from '../workloads/workload.ts'

export function hasForeignCordon({ node }: Member): boolean {
  return (
    node?.ready === 'ready' && node.unschedulable && !isMarked(node.marks) && !node.announcedBy && !awaitsTestPod(node)
  )
}

/** True if the rollout would drain this node, and then leave it with the cordon of another client. */
export function staysCordoned(member: Member, only: RolloutSpec['only']): boolean {
  const { need } = member
  if (!hasForeignCordon(member)) return false
  return isIncluded(only, member) && isOutOfDate(member) && need.drains && !isToDelete({ ...need, how: 'roll' })
}

/** Returns why a node that stays cordoned must keep these pods, or null if they can all run elsewhere. */
export function whyKeepsPods(
  pods: readonly PodRecord[],
  nodes: readonly NodeRecord[],
  spec: Partial<Pick<RolloutSpec, 'drain' | 'workloads'>>,
): string | null {
  const staysDown = (pod: PodRecord): boolean =>
    isServing(pod) &&
    !toleratesCordon(pod) &&
    isWatched(pod, workloadPolicy(spec)) &&
    !spec.drain?.skip.some((selector) => selectsPod(selector, pod))
  const pod = tiedPods(pods, nodes.map(asReturned)).find(staysDown)
  return pod
    ? `another client has cordoned it, and pod ${podName(pod)} can run on no other node, so the pod would stay down`
    : null
}

/** Returns the way out for a node that `whyKeepsPods` keeps out of the rollout. Empty for all other nodes. */
export function cordonRemedies({ keepsTiedPod, node }: Member): Remedy[] {
  if (node === null || !keepsTiedPod) return []
  return [{ kind: 'repair', text: 'uncordon the node before the next rollout', ...uncordoning([node.name]) }]
}

export function* cordonWarnings(members: readonly Member[]): Iterable<Finding> {
  for (const member of members) {
    const [name, remedies] = [nameOf(member), cordonRemedies(member)]
    if (remedies.length > 0)
      yield withRemedies(warning('cordonedWithTiedPod', name, `noderoll skips ${name}: ${member.whySkipped}`), remedies)
  }
}
