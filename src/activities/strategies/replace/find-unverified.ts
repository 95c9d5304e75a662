import { acceptedLosses } from '../../../core/change/acceptance.ts'
import { toBatch } from '../../../core/choice/next-batch.ts'
import { isRolled } from '../../../core/model/spec.ts'
import { LARGEST_BATCH } from '../../../core/pools/budget.ts'
import { needsVerification, surplusMachines } from '../../../core/strategies/replace/spares-to-verify.ts'
import { readFacts } from '../../cluster/facts.ts'
import { defineStep } from '../../run/define-step.ts'

/** Finds the new nodes that no replacement will verify, for example because their rollout was terminated. */
export const findUnverified = defineStep<'findUnverified'>(
  { does: 'find the unverified nodes of', refusedAs: 'VerifyFailed' },
  async ({ spec, known }, step) => {
    const facts = await readFacts(step, spec.pools, 'now', 'recent')
    const cluster = { ...facts, startStopped: false, skippedPools: {}, goLast: [] }
    // While old nodes may follow, each of them verifies its own spare.
    const spares = spec.settles ? surplusMachines(facts.members, facts.record.value) : new Set()
    return facts.members
      .filter((member) => member.reach === 'added' && member.node?.ready === 'ready' && needsVerification(member))
      .filter(({ machine: { id } }) => !known.includes(id) && !spares.has(id))
      .filter((member) => isRolled(spec.only, member.pool) && member.whySkipped === undefined)
      .slice(0, LARGEST_BATCH)
      .flatMap((member) => {
        const node = toBatch(cluster, [{ member, how: 'return', why: 'not verified yet' }], true)?.nodes[0]
        const mayLose = acceptedLosses(facts.changes, member.machine.id)
        return node && member.node ? [{ node, uid: member.node.uid, mayLose }] : []
      })
  },
)
