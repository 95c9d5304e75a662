import { takesDown } from '../../core/choice/batch.js'
import { toBatch } from '../../core/choice/next-batch.js'
import type { RolloutFacts, Work } from '../../core/choice/work.js'
import { nameOf } from '../../core/model/member.js'
import { sayApiDowntime, stopsTheApi } from '../../core/safety/api-downtime.js'
import { quorumHoldups } from '../../core/safety/preflight.js'
import { withQuorum } from '../batch/preflight-batch.js'
import type { Step } from '../run/define-step.js'

/** Runs the quorum check for the first etcd node and the first control-plane node that the plan stops (CKS-13). */
export async function quorumWarnings(step: Step, facts: RolloutFacts, works: readonly Work[]): Promise<string[]> {
  const warnings: string[] = []
  for (const type of ['etcd', 'control']) {
    const first = works.find((work) => work.member.type === type && takesDown(work))
    const batch = first && toBatch(facts, [first], false)
    if (!batch) continue
    if (stopsTheApi(first.member, facts)) warnings.push(sayApiDowntime(nameOf(first.member)))
    for (const why of quorumHoldups(batch.nodes, await withQuorum(step, batch, facts)))
      warnings.push(`the preflight of ${nameOf(first.member)} would fail now: ${why}`)
  }
  return [...new Set(warnings)]
}
