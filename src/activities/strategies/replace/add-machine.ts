import { failure } from '../../../api/failures.ts'
import type { RunningNode } from '../../../core/model/batch.ts'
import type { Machine } from '../../../core/model/machine.ts'
import { type Member, nameOf } from '../../../core/model/member.ts'
import type { NodeRecord } from '../../../core/model/node.ts'
import { addedMachines } from '../../../core/model/record.ts'
import { groupMembers, whyNotJoined } from '../../../core/strategies/replace/group-members.ts'
import { needsNoSpare, openSpares } from '../../../core/strategies/replace/own-spare.ts'
import {
  isInService,
  isOld,
  mustWaitForSpare,
  type ReplacePool,
  replacePoolNow,
  whyNotReplaced,
} from '../../../core/strategies/replace/replace-pool.ts'
import { sayNames, sayReasons } from '../../../core/text/lists.ts'
import { PortError, portErrorKind } from '../../../ports/errors.ts'
import { capabilityOf } from '../../../ports/machines.ts'
import { type ClusterFacts, readFacts } from '../../cluster/facts.ts'
import { defineStep } from '../../run/define-step.ts'
import { normal } from '../../run/node-events.ts'
import { type Seen, waitFor } from '../../run/wait.ts'
import { type Adjusted, adjustGroup } from './adjust-group.ts'
import { markSpares } from './mark-spares.ts'
import { type Shortage, useNextOffering } from './next-offering.ts'
import { protectMachines } from './protect-machines.ts'
import { settleGroup } from './stored-groups.ts'

const LEAST_SECONDS = 1
/** If no node changes, noderoll reads all machines again after this time, unless the provider needs a longer pause. */
const LONGEST_REST_MS = 20_000

interface LastLook {
  readonly seen: Seen<string[]>
  readonly facts: ClusterFacts
  readonly ready: string
  readonly until: number
}

/**
 * Makes sure that a new machine can take over the pods of an old one (VMSS-03). Before the drain, waits until a spare
 * node is Ready. After the deletion of the old machine, waits until its replacement is Ready.
 */
export const addMachine = defineStep<'addMachine', 'needsLease'>(
  {
    does: 'add a machine for',
    refusedAs: 'MachineFailed',
    events: {
      began: () => normal('NoderollAddingMachine', 'Waiting for a new node before the replacement of this node'),
      ended: () => null,
      failedAs: 'NoderollAddFailed',
    },
  },
  async (input, step) => {
    const { node, spec, position, running, turn } = input
    const { group = '', machineId } = node
    const { connections, attempt } = step
    const seconds = spec.limits.machineSeconds + spec.limits.verifySeconds
    const startedAt = performance.now()
    /** The provider's operation that last changed the capacity of the group. */
    let operation = attempt.before.operation ?? null
    const { machines } = connections
    const { pollPauseMs } = capabilityOf(machines, 'groups')
    const offeringIn = ({ machineGroups }: ClusterFacts): string =>
      machineGroups.find(({ id }) => id === group)?.model.offering ?? ''
    /** The offering in the model when noderoll last raised the capacity. */
    let offering: string | null = null
    let noCapacity: string | null = null
    /** The machines that had failed before this step. They do not show whether there is capacity now. */
    let failedBefore: readonly string[] | null = null
    let lastError: readonly string[] = []
    /** True if noderoll has checked the group's capacity since the old machine was deleted, and raised it if needed. */
    let isRestored = false
    let last: LastLook | null = null
    // If the provider had no capacity for a new machine earlier, the group may contain machines that never started.
    // Delete these machines first, and restore the size of the group.
    const isAlone = running.every((other) => other.machineId === machineId)
    if (isAlone && position.maxSurge !== undefined) await settleGroup(step, group)
    return waitFor<string[]>(attempt, {
      leastSeconds: LEAST_SECONDS,
      partlyWatched: true,
      watch: (wake) => [connections.cluster.watchRecentNodes(wake)],
      limit: {
        seconds,
        fail: (why) =>
          failure(
            'VerifyFailed',
            `no new node was Ready within ${seconds} s (machineTimeout plus verify.timeout): ${sayReasons(why)}. ` +
              'Find out why the new machines do not join the cluster, then start the rollout again',
          ),
      },
      look: async () => {
        const nodes = await connections.cluster.recentNodes(attempt.signal)
        const ready = readyNodes(nodes)
        const hasEnded = await followOperation()
        if (!hasEnded && last !== null && last.ready === ready && performance.now() < last.until) {
          await markSpares(step, group, { ...last.facts, nodes })
          return last.seen
        }
        const facts = await readFacts(step, spec.pools, 'now', 'recent')
        await markSpares(step, group, facts)
        const found =
          (await fallBack(facts)) ?? (await look(facts).catch((error: unknown) => noteShortage(error, facts)))
        const seen = 'why' in found ? { ...found, why: [...found.why, ...lastError] } : found
        const now = performance.now()
        const restMs = Math.max(pollPauseMs, Math.min(LONGEST_REST_MS, (now - startedAt) / 5))
        last =
          noCapacity === null && awaitsOnlyNodes(addedTo(group, facts))
            ? { seen, facts, ready, until: now + restMs }
            : null
        return seen
      },
    })

    /** Returns true if the change of the capacity has just ended. */
    async function followOperation(): Promise<boolean> {
      const state = operation === null ? null : await machines.operation(operation, attempt.signal)
      if (state === null || state.kind === 'running') return false
      if (state.kind === 'capacity') noCapacity = `the provider has no capacity: ${state.why}`
      if (state.kind === 'failed') lastError = [`the provider could not add a machine: ${state.why}`]
      operation = null
      return true
    }

    function noteShortage(error: unknown, facts: ClusterFacts): Seen<string[]> {
      if (portErrorKind(error) !== 'capacity') throw error
      noCapacity = (error as Error).message
      offering = offeringIn(facts)
      return { why: [noCapacity], atOnce: true }
    }

    /** Tries the next offering if the provider has no capacity. Throws if there is no next offering. */
    async function fallBack(facts: ClusterFacts): Promise<Seen<string[]> | null> {
      const failed = neverStarted(addedTo(group, facts))
      failedBefore ??= attempt.isFirst ? failed.map(({ id }) => id) : []
      // A newer write to the group ends the operation without a result. Only the machine then shows the failure.
      const machine = failed.find(({ id }) => !failedBefore?.includes(id))
      const why = noCapacity ?? (machine && `the provider has no capacity: ${machine.failure?.why}`)
      if (why === undefined) return null
      const shortage: Shortage = { offering: machine?.offering ?? offering ?? offeringIn(facts), why }
      const tries = await useNextOffering(step, input, shortage, failed)
      if (tries === null) throw new PortError('capacity', why)
      noCapacity = null
      attempt.note({ operation })
      return { why: [tries] }
    }

    async function look(facts: ClusterFacts): Promise<Seen<string[]>> {
      const { groups } = facts.record.value
      const pool = replacePoolNow({ ...facts, groups, running }, position, node.pool, group)
      const isDeleted = !facts.machines.some(({ id }) => id === machineId)
      const adjusted = await adjustGroup(step, group, pool.running, pool.bounds.surge, facts)
      isRestored ||= isDeleted && adjusted.kind !== 'wait'
      if (adjusted.kind === 'sent') {
        operation = adjusted.operation
        offering = offeringIn(facts)
        attempt.note({ operation })
      }
      const own = ownSpare(facts, adjusted)
      const why = (isDeleted ? whyNotReplaced(machineId, pool) : whyNoSpare(machineId, running, pool)) ?? own.why
      // If the old machine is already deleted, the Ready spare node may belong to another old machine. So also wait
      // until the group has its full capacity again.
      if (why === null && adjusted.kind !== 'sent' && (isRestored || !isDeleted)) {
        if (await protectMachines(step, group, machineId, facts)) return { done: own.ids }
        return { why: ['the protection from scale-in is delayed, because this worker limits its rate of requests'] }
      }
      if (why !== null && adjusted.kind === 'enough') mustExpectANode(addedTo(group, facts))
      const details = adjusted.kind === 'enough' ? joining(group, node.pool, facts) : [adjusted.why]
      return { why: [...(why === null ? [] : [why]), ...details] }
    }

    /** The count of a pool is not enough: it includes the nodes of other groups, and the spares of other old nodes. */
    function ownSpare(
      facts: ClusterFacts,
      adjusted: Adjusted,
    ): { readonly ids: string[]; readonly why: string | null } {
      if (turn === undefined) return { ids: [], why: null }
      const members = facts.members.filter(({ machine }) => machine.group?.id === group)
      const ids = openSpares(members, facts.record.value.groups?.[group], turn)
      const leaving = running.map((one) => one.machineId)
      const needsNone =
        adjusted.kind === 'enough' && needsNoSpare(groupMembers(group, facts), adjusted.record, turn, leaving)
      return { ids, why: ids.length > turn.ahead || needsNone ? null : `${group} has no new node for it yet` }
    }
  },
)

function readyNodes(nodes: readonly NodeRecord[]): string {
  const ready = nodes.filter((node) => node.ready === 'ready' && !node.unschedulable)
  return ready.map(({ uid, providerId, taints }) => [uid, providerId, taints]).join()
}

/** Returns why the machine must still wait for a spare node, or null. Machines get spares in the order of `running`. */
function whyNoSpare(machineId: string, running: readonly RunningNode[], pool: ReplacePool): string | null {
  const waiting = running.filter(({ surge }) => surge).map((node) => node.machineId)
  const inTurn = waiting.slice(0, waiting.indexOf(machineId) + 1)
  const leaving = inTurn.flatMap((id) => pool.members.find(({ machine }) => machine.id === id) ?? [])
  const later = mustWaitForSpare(leaving, pool)
  return later?.machineIds.includes(machineId) ? later.why : null
}

function joining(group: string, poolName: string, facts: ClusterFacts): string[] {
  const pool = facts.pools.find(({ name }) => name === poolName)
  return groupMembers(group, facts).flatMap((member) => whyNotJoined(member, pool) ?? [])
}

function addedTo(group: string, facts: ClusterFacts): Member[] {
  const added = addedMachines(facts.record.value.groups, facts.machines)
  return groupMembers(group, facts).filter(({ machine }) => added.has(machine.id))
}

/** True if the next step comes with a change of a Node. The wait can then leave the provider alone. */
function awaitsOnlyNodes(added: readonly Member[]): boolean {
  const isReady = ({ node }: Member): boolean => node?.ready === 'ready'
  return !added.every(isReady) && !added.some((member) => isReady(member) && member.machine.operation !== null)
}

/** Returns the new machines for which the provider found no capacity. */
function neverStarted(added: readonly Member[]): Machine[] {
  const machines = added.filter(({ node }) => node === null).map(({ machine }) => machine)
  return machines.filter(
    ({ failure, power, operation }) => failure?.isCapacity && power !== 'running' && operation === null,
  )
}

/** Throws if noderoll waits only for new machines that have been stopped, because they do not start by themselves. */
function mustExpectANode(added: readonly Member[]): void {
  const awaited = added.filter((member) => !isOld(member) && !isInService(member))
  const isStopped = ({ machine }: Member) =>
    machine.power === 'stopped' && machine.operation === null && !machine.failure
  if (awaited.length === 0 || !awaited.every(isStopped)) return
  throw failure(
    'MachineFailed',
    `the new machine ${sayNames(awaited.map(nameOf))} was stopped, for example by a Spot eviction. If it still exists, start or delete it. Then start the rollout again`,
  )
}
