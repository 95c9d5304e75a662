import { staysCordoned, whyKeepsPods } from '../../core/choice/foreign-cordon.ts'
import type { GoalFacts } from '../../core/goals/goal.ts'
import { assessJob } from '../../core/goals/job.ts'
import { nameOf, type PooledMachine } from '../../core/model/member.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import type { JobSpec, RolloutSpec } from '../../core/model/spec.ts'
import type { PooledNodes } from '../../core/pools/settings.ts'
import type { Step } from '../run/define-step.ts'
import { volumeReader } from './read-volumes.ts'

/** Like `assessJob`, but skips each node whose tied pods could not return, because another client has cordoned it. */
export async function assessWithCordons(
  step: Step,
  facts: GoalFacts<PooledMachine> & { readonly nodes: readonly NodeRecord[] },
  spec: JobSpec & Partial<Pick<RolloutSpec, 'drain' | 'workloads'>>,
): Promise<PooledNodes> {
  const assessed = assessJob(facts, spec)
  const volumes = volumeReader(step)
  const reasons = new Map<string, string>()
  for (const member of assessed.members.filter((one) => staysCordoned(one, spec.only))) {
    const pods = await step.connections.cluster.podsOn(nameOf(member), step.attempt.signal)
    const why = whyKeepsPods(await volumes.addTo(pods), facts.nodes, spec)
    if (why !== null) reasons.set(member.machine.name, why)
  }
  if (reasons.size === 0) return assessed
  const members = facts.members.map((member): PooledMachine => {
    const whySkipped = reasons.get(member.machine.name)
    return whySkipped === undefined ? member : { ...member, whySkipped, keepsTiedPod: true }
  })
  // A limit now selects other nodes, which can be cordoned too.
  return assessWithCordons(step, { ...facts, members }, spec)
}
