import { failure } from '../../api/failures.js'
import { attention, type Finding, sayFinding } from '../../core/findings/finding.js'
import { saidOnce } from '../../core/findings/said-once.js'
import type { RolloutSpec } from '../../core/model/spec.js'
import { sayNames, sayReasons } from '../../core/text/lists.js'
import type { Step } from '../run/define-step.js'
import { waitFor } from '../run/wait.js'
import { type ClusterFacts, readFacts } from './facts.js'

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
