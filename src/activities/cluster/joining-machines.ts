import { failure } from '../../api/failures.ts'
import { attention, type Finding, sayFinding } from '../../core/findings/finding.ts'
import { saidOnce } from '../../core/findings/said-once.ts'
import type { RolloutSpec } from '../../core/model/spec.ts'
import { sayNames, sayReasons } from '../../core/text/lists.ts'
import type { Step } from '../run/define-step.ts'
import { waitFor } from '../run/wait.ts'
import { type ClusterFacts, readFacts } from './facts.ts'

/** An autoscaler can add an instance at any time. Returns the cluster once each instance has its Node. */
export async function untilJoined(step: Step, spec: RolloutSpec, first: ClusterFacts): Promise<ClusterFacts> {
  if (!first.problems.some(({ mayBeJoining }) => mayBeJoining)) return first
  const seconds = spec.limits.preflightSeconds
  const fail = (why: readonly string[]): Error =>
    failure('SettingsRefused', `after ${seconds} s (preflight.timeout), ${sayReasons(why)}. Nothing was changed`, why)
  return waitFor<ClusterFacts>(step.attempt, {
    limit: { seconds, fail },
    look: async () => {
      const facts = await readFacts(step, spec.pools, 'recent', 'recent')
      const joining = facts.problems.filter(({ mayBeJoining }) => mayBeJoining)
      return joining.length === 0 ? { done: facts } : { why: saidOnce('machineJoining', joining).map(sayFinding) }
    },
  })
}

export function joiningInPlan({ facts }: { readonly facts: ClusterFacts }): Finding[] {
  const names = facts.problems.flatMap(({ mayBeJoining, of }) => (mayBeJoining && of ? of.name : []))
  if (names.length === 0) return []
  const why = `the rollout first waits up to preflight.timeout for machines without a Node: ${sayNames(names)}`
  return [
    attention('machineJoining', sayNames(names), why, 'if one never joins, delete it, or use --skip-node (skipNodes)'),
  ]
}
