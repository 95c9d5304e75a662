import { toBatch } from '../../core/choice/next-batch.ts'
import { type Finding, warning } from '../../core/findings/finding.ts'
import { withoutPredictions } from '../../core/findings/lists.ts'
import { takesDown } from '../../core/model/batch.ts'
import { nameOf } from '../../core/model/member.ts'
import { sayApiDowntime, stopsTheApi } from '../../core/safety/api-downtime.ts'
import { failingPreflight, firstHoldups, recoversFirst } from '../../core/safety/first-preflight.ts'
import { quorumHoldups } from '../../core/safety/preflight.ts'
import { withQuorum } from '../preflight/preflight-batch.ts'
import type { PlanInput } from './check-input.ts'

/**
 * Tries the preflight of the first nodes, and the quorum check for the first etcd node and the first control-plane
 * node that the plan stops (CKS-12, CKS-13).
 */
export async function preflightInPlan({ step, spec, rollout, plan, works }: PlanInput): Promise<Finding[]> {
  const findings = firstHoldups(plan, rollout, spec)
  for (const type of ['etcd', 'control']) {
    const first = works.find((work) => work.member.type === type && takesDown(work))
    const batch = first && toBatch(rollout, [first], false)
    if (!batch) continue
    const name = nameOf(first.member)
    if (stopsTheApi(first.member, rollout)) findings.push(warning('apiDowntime', name, sayApiDowntime(name)))
    const ofQuorum = quorumHoldups(batch.nodes, await withQuorum(step, batch, rollout)).map(
      (why): Finding => ({ ...failingPreflight(first.member, why), level: 'warning', code: 'noQuorum' }),
    )
    findings.push(...(recoversFirst(plan) ? withoutPredictions(ofQuorum) : ofQuorum))
  }
  // One host can be the first of both types.
  return [...new Map(findings.map((one) => [one.reason, one])).values()]
}
