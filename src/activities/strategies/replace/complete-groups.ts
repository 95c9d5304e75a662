import { reachedBy } from '../../../core/cluster/reach.ts'
import type { Member } from '../../../core/model/member.ts'
import { groupMembers, whyNotJoined } from '../../../core/strategies/replace/group-members.ts'
import { needsVerification, surplusMachines } from '../../../core/strategies/replace/spares-to-verify.ts'
import { portErrorKind } from '../../../ports/errors.ts'
import { type ClusterFacts, readFacts } from '../../cluster/facts.ts'
import { defineStep, type LeaseStep } from '../../run/define-step.ts'
import { timeLimit, waitFor } from '../../run/wait.ts'
import { runningChanges } from '../../workloads/changed-facts.ts'
import { adjustGroup } from './adjust-group.ts'
import { Renewal } from './renewal.ts'

/** An earlier rollout may have deleted a machine, and ended before its replacement was there. */
export const completeGroups = defineStep<'completeGroups', 'needsLease'>(
  { does: 'complete the groups of', refusedAs: 'MachineFailed' },
  async ({ spec }, step) => {
    const seconds = spec.limits.machineSeconds + spec.limits.verifySeconds
    /** An autoscaler may always have a machine that boots. So noderoll waits only for those that it sees first. */
    let awaited: ReadonlySet<string> | null = null
    const renewal = new Renewal(step, spec.limits.verifySeconds)
    await waitFor<true>(step.attempt, {
      leastSeconds: 1,
      partlyWatched: true,
      watch: (wake) => [step.connections.cluster.watchRecentNodes(wake)],
      limit: timeLimit(seconds, 'machineTimeout plus verify.timeout', 'VerifyFailed', 'no new node was Ready'),
      look: async () => {
        const facts = await readFacts(step, spec.pools, 'now', 'recent')
        renewal.see(facts)
        const short = awaited === null ? await whyShort(step, facts) : []
        if (short.length > 0) return { why: short }
        const renewing = awaited === null ? await renewal.advance(facts) : []
        if (renewing.length > 0) return { why: renewing }
        const missing = notJoined(facts).filter(({ id }) => awaited?.has(id) ?? true)
        awaited ??= new Set(missing.map(({ id }) => id))
        return missing.length === 0 ? { done: true } : { why: missing.map(({ why }) => why) }
      },
    })
  },
)

async function whyShort(step: LeaseStep, facts: ClusterFacts): Promise<string[]> {
  const ids = runningChanges(facts).flatMap(({ groups }) => groups)
  for (const id of ids.filter((one) => facts.record.value.groups?.[one] !== undefined)) {
    const adjusted = await adjustGroup(step, id, [], 0, facts).catch((error: unknown) => {
      if (portErrorKind(error) !== 'conflict') throw error
      return { kind: 'wait' as const, why: `another client is changing ${id}` }
    })
    if (adjusted.kind !== 'enough') return [adjusted.why]
    // The next group needs the record that this step may have written.
    if (JSON.stringify(adjusted.record) !== JSON.stringify(facts.record.value.groups?.[id]))
      return whyShort(step, await readFacts(step, step.spec?.pools ?? [], 'now', 'recent'))
  }
  return []
}

/** The final cleanup deletes a spare that has not joined. */
function notJoined(facts: ClusterFacts): { readonly id: string; readonly why: string }[] {
  return runningChanges(facts).flatMap((change) => {
    const members = change.groups.flatMap((id) => groupMembers(id, facts))
    const spares = surplusMachines(members, facts.record.value)
    const pool = facts.pools.find(({ name }) => name === change.pool)
    const isAwaited = (member: Member): boolean => needsVerification(member) && !spares.has(member.machine.id)
    return reachedBy(change, members.filter(isAwaited), 'added').flatMap((member) => {
      const why = whyNotJoined(member, pool)
      return why === null ? [] : [{ id: member.machine.id, why }]
    })
  })
}
