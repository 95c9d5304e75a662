import { failure } from '../../../api/failures.ts'
import type { Machine } from '../../../core/model/machine.ts'
import { type Member, nameOf } from '../../../core/model/member.ts'
import type { ClusterRecord } from '../../../core/model/record.ts'
import { groupMembers } from '../../../core/strategies/replace/group-members.ts'
import { protectedByRollout, renewed, withoutRemoval } from '../../../core/strategies/replace/group-record.ts'
import { surplusOf } from '../../../core/strategies/replace/surplus.ts'
import { sayNames, sayReasons } from '../../../core/text/lists.ts'
import { portErrorKind } from '../../../ports/errors.ts'
import { capabilityOf } from '../../../ports/machines.ts'
import { readFacts } from '../../cluster/facts.ts'
import { listMachines } from '../../cluster/list-machines.ts'
import type { LeaseStep } from '../../run/define-step.ts'
import { updateRecord } from '../../run/update-record.ts'
import { waitFor } from '../../run/wait.ts'
import { adjustGroup, changeGroup, stateOf } from './adjust-group.ts'
import { setProtection } from './protect-machines.ts'
import { removeIfUseless } from './useless-machines.ts'

/** Maximum time that noderoll waits for the provider to finish its changes to a group. */
const MOST_SECONDS = 900

/**
 * Corrects what an earlier rollout has stored about the groups. Otherwise, this rollout could wait for a deletion that
 * never began, or restore a wrong capacity (VMSS-05).
 */
export async function checkStoredGroups(step: LeaseStep, { groups }: ClusterRecord): Promise<void> {
  // Ignore groups that the provider does not know, because the final cleanup reports them.
  for (const groupId of Object.keys(groups ?? {})) await checkStoredGroup(step, groupId).catch(refusalOf)
}

async function checkStoredGroup(step: LeaseStep, groupId: string): Promise<void> {
  await forgetFailedDeletions(step, groupId)
  const { signal } = step.attempt
  const { machines } = step.connections
  const group = stateOf(
    await capabilityOf(machines, 'groups').group(groupId, signal),
    (await listMachines(step, 'now')).machines,
  )
  await changeGroup(step, groupId, (stored) => renewed(stored, group))
}

/** Returns why the provider refused to read or change a group. Throws all other errors. */
function refusalOf(error: unknown): string {
  const kind = portErrorKind(error)
  if (kind !== 'refused' && kind !== 'notFound' && kind !== 'capacity') throw error
  return (error as Error).message
}

/**
 * Restores the capacity of all groups at the end of a rollout (VMSS-05), and deletes surplus machines that never became
 * Ready (B23). Returns a sentence for each group that keeps surplus machines (VMSS-08).
 */
export async function settleGroups(step: LeaseStep): Promise<string[]> {
  const { value } = await step.connections.records.read(step.attempt.signal)
  const groupIds = Object.keys(value.groups ?? {})
  if (groupIds.length === 0) return []
  const left = new Map<string, string>()
  for (const groupId of groupIds) {
    // If the provider refuses a request, continue with the next group, so that the rollout can release the Lease.
    const why = await settleGroup(step, groupId).catch((error) => withProtections(step, groupId, refusalOf(error)))
    if (why !== null) left.set(groupId, `group ${groupId}: ${why}`)
  }
  await updateRecord(step, (record) => {
    const groups = Object.entries(record.groups ?? {}).filter(([id]) => left.has(id) || !groupIds.includes(id))
    return { ...record, groups: Object.fromEntries(groups) }
  })
  return [...left.values()]
}

/**
 * Restores the capacity of one group, and ends the protection of its machines. Returns why surplus machines or
 * protections stay, or null if none stay. Call this only while noderoll is not replacing any machine of the group.
 */
export async function settleGroup(step: LeaseStep, groupId: string): Promise<string | null> {
  const { givenSeconds, sinceScheduledMs } = step.attempt
  // Use at most half of the remaining time. The activity needs the other half, for example to release the Lease.
  const seconds = Math.min(MOST_SECONDS, (givenSeconds - sinceScheduledMs() / 1000) / 2)
  const until = performance.now() + seconds * 1000
  return waitFor<string | null>(step.attempt, {
    // `look` ends this wait at the time `until`, so no other time limit is necessary.
    limit: { seconds: Number.POSITIVE_INFINITY, fail: (why) => failure('ReleaseIncomplete', sayReasons(why)) },
    look: async () => {
      const isLate = performance.now() > until
      await forgetFailedDeletions(step, groupId)
      const adjusted = await adjustGroup(step, groupId, [], 0)
      if (adjusted.kind !== 'enough') {
        const unclear = `noderoll could not confirm the capacity in time (${adjusted.why}). Check the capacity at the provider`
        return isLate ? { done: unclear } : { why: [adjusted.why] }
      }
      // The final cleanup has just listed the machines. Only a deletion needs a newer list.
      const recent = groupMembers(groupId, await readFacts(step, [], 'now', 'recent'))
      const hasSurplus = surplusOf(adjusted.record, recent).remove.length > 0
      const members = hasSurplus ? groupMembers(groupId, await readFacts(step, [], 'now')) : recent
      const { remove, left } = surplusOf(adjusted.record, members)
      const deleted: string[] = []
      for (const member of isLate ? [] : remove) {
        if (await removeIfUseless(step, groupId, member.machine.id)) deleted.push(nameOf(member))
      }
      if (deleted.length > 0) return { why: [`noderoll deletes ${sayNames(deleted)}`] }
      const why = remove.length === 0 ? left : sayLeft(remove)
      const machines = members.map(({ machine }) => machine)
      const guarded = protectedByRollout(adjusted.record, machines)
      if (guarded.length === 0) return { done: why }
      const still = sayProtected(guarded)
      if (isLate) return { done: [why, `${still}. End this protection at the provider`].filter(Boolean).join('; ') }
      const idle = guarded.filter(({ operation }) => operation === null)
      await setProtection(step, idle, false)
      return { why: [still] }
    },
  })
}

/** A refusal ends the cleanup of a group before its protections. */
async function withProtections(step: LeaseStep, groupId: string, refusal: string): Promise<string> {
  const { value } = await step.connections.records.read(step.attempt.signal)
  // This list only completes the message, and the provider may refuse it too.
  const { machines } = await listMachines(step, 'recent').catch(() => ({ machines: [] }))
  const [stored, members] = [value.groups?.[groupId], machines.filter(({ group }) => group?.id === groupId)]
  const guarded = stored ? protectedByRollout(stored, members) : []
  return guarded.length === 0 ? refusal : `${refusal}; ${sayProtected(guarded)}, until the end of the next rollout`
}

function sayProtected(machines: readonly Machine[]): string {
  return `the provider still protects ${sayNames(machines.map(({ name }) => name))} from scale-in`
}

/** Removes machines from the planned deletions if the provider is not deleting them. */
async function forgetFailedDeletions(step: LeaseStep, groupId: string): Promise<void> {
  const { records, machines } = step.connections
  const { value } = await records.read(step.attempt.signal)
  for (const id of value.groups?.[groupId]?.removing ?? []) {
    const machine = await machines.get(id, step.attempt.signal)
    if (machine !== null && machine.operation === null)
      await changeGroup(step, groupId, (record) => withoutRemoval(record, id))
  }
}

function sayLeft(surplus: readonly Member[]): string {
  const names = sayNames(surplus.map(nameOf))
  return (
    `noderoll added ${names}, but the rollout ended before the deletion of an old machine. The next rollout uses ${names} ` +
    'as a spare. To remove it without a rollout, drain its node, move its local volumes, then delete the machine at the provider'
  )
}
