import { TAKEOVER_SECONDS } from '../../api/timing.ts'
import { unsettled } from '../../core/cluster/quorum.ts'
import { isSameRollout } from '../../core/model/holder.ts'
import { sayPower } from '../../core/model/machine.ts'
import { type Member, nameOf } from '../../core/model/member.ts'
import { readFacts } from '../cluster/facts.ts'
import { holderState } from '../lease/take-lease.ts'
import { allEnded } from '../node/change-node.ts'
import { defineStep, type Step } from '../run/define-step.ts'
import { waitFor } from '../run/wait.ts'

/**
 * Starts the machines that another run has stopped, and changes nothing else. It needs no Lease, because the reset of an
 * old rollout terminates the newer one that holds it.
 */
export const startLeftMachines = defineStep<'startLeftMachines'>(
  { does: 'start the stopped machines of', refusedAs: 'MachineFailed' },
  async (_, step) => {
    const { attempt } = step
    const { power } = step.connections.machines
    const { holder } = (await step.connections.records.lease(attempt.signal)).value
    const hasEndedAnother =
      holder !== null && !isSameRollout(holder, step.holder) && (await holderState(step, holder)) === 'ended'
    if (power === undefined) return { started: [], hasEndedAnother }
    const started = new Set<string>()
    const start = async (member: Member): Promise<void> => {
      if (started.has(nameOf(member)) || unsettled(member.machine) !== null) return
      attempt.mayStillAct()
      await power.start(member.machine.id, attempt.signal)
      started.add(nameOf(member))
    }
    const names = await waitFor<string[]>(attempt, {
      limit: null,
      look: async () => {
        const left = await leftByOtherRuns(step)
        const off = left.filter(isTakenDown)
        await allEnded(off.map(start))
        if (off.length > 0) return { why: off.map((one) => sayPower(`the machine of ${nameOf(one)}`, one.machine)) }
        const mayStop =
          left.some((one) => !started.has(nameOf(one))) && attempt.sinceScheduledMs() < TAKEOVER_SECONDS * 1000
        return mayStop ? { why: ['a step from before the reset may still stop a machine'] } : { done: [...started] }
      },
    })
    return { started: names, hasEndedAnother }
  },
)

/** Empty if another rollout may still work on them. */
async function leftByOtherRuns(step: Step): Promise<Member[]> {
  const { members } = await readFacts(step, [], 'now')
  const { holder } = (await step.connections.records.lease(step.attempt.signal)).value
  if (holder !== null && !isSameRollout(holder, step.holder) && (await holderState(step, holder)) !== 'ended') return []
  return members.filter(
    ({ node }) => node?.marks.attempt && node.marks.attempt.run !== step.attempt.runId && !node.marks.failure,
  )
}

function isTakenDown({ node, machine }: Member): boolean {
  const act = node?.marks.acting?.act
  return act !== undefined && act !== 'delete' && (machine.power !== 'running' || machine.operation !== null)
}
