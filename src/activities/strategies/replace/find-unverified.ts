import { LARGEST_BATCH } from '../../../core/budget.js'
import { toBatch } from '../../../core/next-batch.js'
import { isIncluded } from '../../../core/spec.js'
import { leftToVerify } from '../../../core/strategies/replace/spares-to-verify.js'
import { readFacts } from '../../cluster/facts.js'
import { defineStep } from '../../run/define-step.js'

/** Finds the new nodes that no replacement will verify, for example because their rollout was terminated. */
export const findUnverified = defineStep<'findUnverified'>(
  { does: 'find the unverified nodes of', refusedAs: 'VerifyFailed' },
  async ({ spec, known }, step) => {
    const facts = await readFacts(step, spec.pools, 'now')
    const cluster = { ...facts, startStopped: false, skippedPools: {}, goLast: [] }
    return leftToVerify(facts.members, facts.record.value)
      .filter((member) => !known.includes(member.machine.id) && isIncluded(spec.only, member))
      .slice(0, LARGEST_BATCH)
      .flatMap((member) => {
        const node = toBatch(cluster, [{ member, how: 'return', why: 'not verified yet' }], true)?.nodes[0]
        return node && member.node ? [{ node, uid: member.node.uid }] : []
      })
  },
)
