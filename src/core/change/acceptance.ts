import { isLeft, isOutOfService, reachedBy, reachOf } from '../cluster/reach.ts'
import { type Acceptance, type Change, union } from '../model/change.ts'
import { keyOf } from '../model/machine-key.ts'
import { type Member, nameOf } from '../model/member.ts'
import type { WorkloadId } from '../model/workload-state.ts'
import type { Loss } from '../offer/losses.ts'
import { brokenByChange } from '../rescue/noted-pods.ts'
import { MOST_NAMES } from '../text/lists.ts'

/** An acceptance is part of the ConfigMap, so a change keeps only its latest ones. */
const MOST_ACCEPTANCES = MOST_NAMES / 10

/** Returns the machines of a change that a person accepts as they are: broken, cordoned, or restored after their failure. */
export function machinesToAccept(change: Change, members: readonly Member[]): Member[] {
  const isFailed = (member: Member): boolean =>
    isOutOfService(member) || (isLeft(change, member) && change.failure?.nodes.includes(nameOf(member)) === true)
  return reachedBy(change, members).filter(isFailed)
}

/** True if a person has accepted the failure of this machine, and nothing has repaired it since. */
export function isStillAccepted({ accepted }: Change, member: Member): boolean {
  return isOutOfService(member) && accepted.machines.includes(keyOf(member.machine.id))
}

/** Keeps accepted losses in the change, because the marks of a node end with its uncordon. */
export function withAcceptedLosses(
  change: Change,
  found: readonly { readonly member: Member; readonly losses: readonly Pick<Loss, 'name'>[] }[],
): Change {
  const losses = new Map(Object.entries(change.accepted.losses ?? {}))
  const reach = reachOf(change)
  for (const { member, losses: own } of found.filter(({ member }) => reach(member.machine) !== undefined))
    for (const { name } of own) losses.set(name, union(losses.get(name) ?? [], [keyOf(member.machine.id)]))
  return losses.size === 0
    ? change
    : { ...change, accepted: { ...change.accepted, losses: Object.fromEntries(losses) } }
}

/** Returns the names of the things that this machine need not offer. */
export function acceptedLosses(changes: readonly Change[], machineId: string): string[] {
  return changes
    .flatMap(({ accepted }) => Object.entries(accepted.losses ?? {}))
    .flatMap(([name, machines]) => (machines.includes(keyOf(machineId)) ? name : []))
}

/**
 * Makes the present damage the normal state, and waives the soak, the gates and the calls of the failure. Approvals and
 * later stages stay. `harmed` are the workloads that lack pods now.
 */
export function withAcceptance(
  change: Change,
  acceptance: Acceptance,
  members: readonly Member[],
  harmed: readonly WorkloadId[],
): Change {
  const { failure, stage, accepted } = change
  const machines = machinesToAccept(change, members).map(({ machine }) => keyOf(machine.id))
  const workloads = union(brokenByChange(change), accepted.workloads ?? [])
  const isOfSoak = (failure?.soakSeconds ?? null) !== null
  return {
    ...change,
    failure: null,
    failedPods: undefined,
    hooks: change.hooks.filter(({ data }) => data.result === undefined),
    workloads: change.workloads.filter(({ id }) => !harmed.includes(id)),
    // A machine that has failed before its soak is no canary.
    stage: isOfSoak
      ? { ...stage, soaked: stage.machines.length }
      : { ...stage, machines: stage.machines.filter((key) => !machines.includes(key)) },
    accepted: {
      ...accepted,
      failures: [...accepted.failures, acceptance].slice(-MOST_ACCEPTANCES),
      machines: union(accepted.machines, machines),
      ...(workloads.length > 0 && { workloads }),
      gates: union(accepted.gates, failure?.gates.map(({ name }) => name) ?? []),
    },
  }
}
