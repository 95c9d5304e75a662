import { log } from '@temporalio/activity'
import type { Released, ReleaseInput } from '../../api/activities.ts'
import { accountOf, namedNodesOf } from '../../core/account/account-of.ts'
import { changesOf } from '../../core/change/migration.ts'
import { showChanges } from '../../core/change/view.ts'
import { sayFinding } from '../../core/findings/finding.ts'
import { comparedWith } from '../../core/goals/need.ts'
import { withoutRefused } from '../../core/goals/refused-settings.ts'
import { bootstrapToStore } from '../../core/groups/bootstrap.ts'
import { emptyGroupWarnings, keptModelWarnings } from '../../core/groups/model-changes.ts'
import { zoneLosses } from '../../core/groups/zone-losses.ts'
import { avoidedAmong } from '../../core/marks/avoid.ts'
import { clearMarksChange } from '../../core/marks/marks.ts'
import { backToQuarantineChange } from '../../core/marks/quarantine.ts'
import { isInSight, union } from '../../core/model/change.ts'
import { isKeptForDoubt } from '../../core/model/drain-mark.ts'
import { isSameRollout } from '../../core/model/holder.ts'
import { hasNoMachines } from '../../core/model/node-drain.ts'
import type { PoolSettings } from '../../core/model/pool.ts'
import { type Capacity, type ClusterRecord, isAnothers } from '../../core/model/record.ts'
import { over, settingsOfPool } from '../../core/pools/settings.ts'
import { askedSettings } from '../../core/pools/stored-pools.ts'
import { withLastStop } from '../../core/remedies/last-stop.ts'
import { capacityOf } from '../../core/safety/health.ts'
import { endRecord, isUnfinished, leftCordoned, releaseDecision, releaseDecisions } from '../../core/safety/release.ts'
import { bounded, sayNames, sayReasons } from '../../core/text/lists.ts'
import { inParallel } from '../../ports/in-parallel.ts'
import { freeLease } from '../begin/begin-rollout.ts'
import { conclude, earlierVerdict, withLastEvents } from '../change/conclude.ts'
import { type ClusterFacts, readFacts, reportPools, whyNotHealthy } from '../cluster/facts.ts'
import { anotherCluster, refuseIfAny } from '../cluster/this-cluster.ts'
import { endDrains, hasDrainMarks } from '../drain/end-drains.ts'
import { detachedPods, reattachAll } from '../drain/reattach-pods.ts'
import { removeStoppedPods } from '../drain/stopped-pods.ts'
import { noteLastPatch } from '../monitoring/note-last-patch.ts'
import { avoidAfterRollout } from '../node/avoid-nodes.ts'
import { allEnded, changeNode } from '../node/change-node.ts'
import { readApplications } from '../rescue/read-applications.ts'
import { defineStep, type Step } from '../run/define-step.ts'
import { normal } from '../run/node-events.ts'
import { updateRecord } from '../run/update-record.ts'
import { releaseStrategies } from '../strategies/once-per-rollout.ts'
import { removeTestPods } from '../test-pod/remove-test-pods.ts'
import { runningChanges } from '../workloads/changed-facts.ts'
import { lossesSinceMark } from '../workloads/read-losses.ts'
import { READS_AT_ONCE } from '../workloads/workload-reader.ts'
import { accountOfStop, withOutages } from './account-of-stop.ts'
import { readChangedHosts } from './changed-hosts.ts'
import { lookForDrains, releaseDrain } from './release-drain.ts'

/**
 * Final cleanup of every rollout (CKS-21): uncordons nodes if this is safe, stores the result and releases the Lease.
 * If this rollout no longer holds the Lease, only reports the state of the cluster.
 */
export const release = defineStep<'release', 'needsLease'>(
  { does: 'complete the final cleanup of', refusedAs: 'ReleaseIncomplete' },
  async (input, step) => {
    if (hasNoMachines(input.target)) return releaseDrain(input, step)

    const { connections, attempt, holder } = step
    const lease = await connections.records.lease(attempt.signal)
    if (!isSameRollout(lease.value.holder, holder)) {
      const { stored, report } = await look(step, input)
      // Another rollout may have overwritten the stored `lastError`. Report the error of this rollout, if it is known.
      if (input.outcome === null) return report(stored)
      return { ...report({ ...stored, lastError: input.outcome.lastError }), verdict: earlierVerdict(stored, input) }
    }
    const found = await readFacts(step, [], 'now', 'now', 'marked')
    let withdrawn: readonly string[] = []
    await updateRecord(step, (now) => {
      if (isAnothers(now, holder)) return now
      const noted = withLastEvents(now, input, found, holder)
      const { record, warnings } = withoutRefused(noted, input.refused ?? [], found.members, holder)
      withdrawn = warnings
      return record
    })
    const uncordoned = await uncordonSafeNodes(step, found, input.startupTaints)
    const endsDrains = input.outcome?.clearLastError ?? true
    const drained = found.nodes.filter((node) => input.outcome === null || !isKeptForDoubt(node))
    if (endsDrains)
      uncordoned.push(...(await endDrains(step, drained, 'forgotten')).filter((name) => !uncordoned.includes(name)))
    const untidy = found.nodes.filter((node) => backToQuarantineChange(node) !== null)
    await allEnded(
      untidy.map(({ name }) => changeNode(step, name, (node) => ({ change: backToQuarantineChange(node) }))),
    )
    const left = union(uncordoned, avoidedAmong(found.nodes))
    const ofPods = [
      ...(await reattachAll(step)),
      ...(await removeStoppedPods(step, left)),
      ...(await removeTestPods(step)),
    ]
    const changes = input.outcome === null ? [] : (found.record.value.changes ?? [])
    await avoidAfterRollout(step, changes, found.nodes, input.outcome?.clearLastError === true)
    const surplus = [...withdrawn, ...bounded(ofPods), ...(await releaseStrategies(step))]
    const { facts, ended, report } = await look(step, input)
    const [applications, withChangedHosts] = await Promise.all([
      readApplications(step, input, facts),
      readChangedHosts(step, input, facts),
    ])
    const groups = facts.machineGroups
    surplus.push(
      ...runningChanges(facts).flatMap((change) => zoneLosses(change, facts.members)),
      ...emptyGroupWarnings(groups, facts).map(sayFinding),
      ...(input.outcome?.lastError ? keptModelWarnings(groups, facts) : []),
    )
    // Another rollout may have taken the Lease in the meantime. Do not overwrite the data of that rollout.
    let verdict = earlierVerdict(facts.record.value, input)
    const record = await updateRecord(step, (now) => {
      if (isAnothers(now, holder)) return now
      const concluded = conclude(withOutages(withChangedHosts(now), input, applications, holder), input, {
        facts,
        before: found.machines,
        down: applications.unexcused ?? [],
        holder,
      })
      // An earlier attempt of this step may have stored the verdict.
      if (now.rollout !== null) verdict = concluded.verdict
      const outcome =
        now.rollout === null ? input.outcome && { ...input.outcome, clearLastError: false } : concluded.outcome
      const stop = accountOfStop(input, concluded.record, runningChanges(facts), facts.members, applications)
      return {
        ...withLastStop(ended(concluded.record, outcome), stop),
        ...bootstrapToStore(facts.machines, now.bootstrap),
      }
    })
    // After an earlier attempt of this step has closed the change, nothing says which nodes it has reached.
    const isOpen = facts.record.value.rollout !== null
    const asked = input.asked && isOpen ? { ...input.asked, endedBy: holder, hasStopped: !verdict.isDone } : undefined
    const account = asked && { account: accountOf(facts, asked), namedNodes: namedNodesOf(facts, asked) }
    if (input.outcome && verdict.isDone) surplus.push(...(await noteLastPatch(step, input, account?.account)))
    await freeLease(step)
    return {
      ...report(record, uncordoned),
      ...account,
      ...applications,
      ...(input.stop && record.lastStop?.changedNodes && { changedNodes: record.lastStop.changedNodes }),
      ...(surplus.length > 0 && { surplus }),
      ...(input.outcome && { verdict }),
    }
  },
)

/** Reports what `release` would do, but changes nothing. `needed` is false if the cluster needs no cleanup. */
export const lookForRelease = defineStep<'lookForRelease'>(
  { does: 'read the state of', refusedAs: 'ReleaseIncomplete', isPreview: () => true },
  async (input, step) => {
    if (hasNoMachines(input.target)) return lookForDrains(step)

    const lease = await step.connections.records.lease(step.attempt.signal)
    const { facts, decided, stored, ended, report } = await look(step, { ...input, outcome: null })
    refuseIfAny(anotherCluster(input.target, facts))
    const wanted = ended(stored)
    const needed =
      lease.value.holder !== null ||
      decided.some(({ decision }) => decision.kind === 'giveBack') ||
      facts.nodes.some((node) => node.isAvoided || hasDrainMarks(node) || backToQuarantineChange(node) !== null) ||
      (facts.record.version !== null && isUnfinished(stored, wanted)) ||
      (await detachedPods(step)).length > 0 ||
      (await step.connections.cluster.testPods.left(step.attempt.signal)).length > 0
    return { needed, report: report(wanted) }
  },
)

/** Uncordons all nodes that are safe to use again, and returns their names. */
async function uncordonSafeNodes(
  step: Step,
  { nodes, machines }: ClusterFacts,
  startupTaints: ReleaseInput['startupTaints'],
): Promise<string[]> {
  const decided = await withOffers(step, releaseDecisions(nodes, machines, startupTaints))
  const names = await allEnded(
    decided.map(async ({ node, machine, decision }) => {
      if (decision.kind !== 'giveBack') return []
      // Read the machine again: the provider may have started to stop it since the first check.
      const current = machine === null ? null : await step.connections.machines.get(machine.id, step.attempt.signal)
      const changed = await changeNode(step, node.name, (now) => {
        const { kind } = releaseDecision(now, current, startupTaints)
        return { kind, change: kind === 'giveBack' ? clearMarksChange(now) : null }
      })
      if (changed?.decision.kind !== 'giveBack') return []
      step.tell(node, normal('NoderollGivenBack', `Returned to service: ${decision.why}`))
      return [node.name]
    }),
  )
  return names.flat()
}

type Decided = ReturnType<typeof releaseDecisions>

/** Keeps a changed node cordoned while it offers less than before. An uncordon would also remove its stored offer. */
function withOffers(step: Step, decided: Decided): Promise<Decided> {
  return inParallel(decided, READS_AT_ONCE, async (one): Promise<Decided[number]> => {
    const { node, machine, decision } = one
    if (decision.kind !== 'giveBack' || node.marks.acting === null) return one
    const why = (await lossesSinceMark(step, node, machine)).map((loss) => loss.why)
    return why.length === 0 ? one : { ...one, decision: { kind: 'leave', why: sayReasons(why) } }
  })
}

/** Reads the cluster. Returns functions that build the data to store (`ended`) and the activity's result (`report`). */
async function look(step: Step, { outcome, startupTaints }: ReleaseInput) {
  const found = await readFacts(step, [], 'now')
  const facts = outcome === null ? found : withStoredSettings(found)
  const unhealthy = await whyNotHealthy(step, facts)
  const capacity = countCapacity(facts)
  const decided = await withOffers(step, releaseDecisions(facts.nodes, facts.machines, startupTaints))
  const { value: stored } = facts.record
  return {
    facts,
    decided,
    stored,
    ended: (record: ClusterRecord, how = outcome) => endRecord(record, unhealthy, capacity, how),
    report: (record: ClusterRecord, uncordoned: readonly string[] = []): Released => ({
      state: record.state ?? 'Alert',
      capacity: record.capacity,
      givenBack: bounded(uncordoned),
      leftCordoned: bounded(leftCordoned(decided)),
      unhealthy: bounded(unhealthy),
      pools: reportPools(facts),
      lastError: record.lastError,
      ...showChanges(
        changesOf(record, facts.members, facts.nowMs).filter((one) => isInSight(one, facts.machineGroups)),
        facts.members,
      ),
    }),
  }
}

/** The rollout has stored the settings of its spec. They count even if another client has changed a group's model. */
function withStoredSettings(facts: ClusterFacts): ClusterFacts {
  if (facts.machines.some(({ host }) => host !== undefined)) return facts
  const storedOf = (name: string): PoolSettings => askedSettings(facts.record.value, name)
  const pools = facts.pools.map((pool) => ({ ...pool, settings: over(storedOf(pool.name), pool.settings) }))
  const members = facts.members.map((member) => comparedWith(member, settingsOfPool(pools, member.pool)))
  return { ...facts, pools, members }
}

function countCapacity({ members }: ClusterFacts): Capacity | null {
  const machines = members.map(({ machine }) => machine)
  const unknown = machines.filter(({ cpu, memoryMiB }) => cpu === null || memoryMiB === null)
  if (unknown.length > 0) {
    const offerings = [...new Set(unknown.map(({ offering }) => offering))]
    log.warn('Could not update the stored capacity of the cluster', {
      reason: `the provider does not report the CPUs and memory of these offerings: ${sayNames(offerings)}`,
    })
  }
  return capacityOf(machines)
}
