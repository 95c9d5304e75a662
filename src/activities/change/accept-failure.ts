import { failure } from '../../api/failures.ts'
import { machinesToAccept, withAcceptance, withAcceptedLosses } from '../../core/change/acceptance.ts'
import { withDead } from '../../core/change/accepted-machines.ts'
import { withStoredChanges } from '../../core/change/migration.ts'
import { showChanges } from '../../core/change/view.ts'
import { isDown, reachOf } from '../../core/cluster/reach.ts'
import { type Acceptance, type Change, isInSight, sayKind, union } from '../../core/model/change.ts'
import { keyOf, keysOf, type MachineKey } from '../../core/model/machine-key.ts'
import { nameOf } from '../../core/model/member.ts'
import { brokenByChange } from '../../core/rescue/noted-pods.ts'
import { bounded, sayReasons } from '../../core/text/lists.ts'
import { withBaseline } from '../../core/workloads/baseline.ts'
import { inParallel } from '../../ports/in-parallel.ts'
import { type ClusterFacts, readFacts } from '../cluster/facts.ts'
import { anotherCluster, refuseIfAny } from '../cluster/this-cluster.ts'
import { holderState } from '../lease/take-lease.ts'
import { avoidOnlyFor } from '../node/avoid-nodes.ts'
import { defineStep } from '../run/define-step.ts'
import { lossesSinceVerification } from '../workloads/read-losses.ts'
import { READS_AT_ONCE, WorkloadReader } from '../workloads/workload-reader.ts'
import { diminishedNodes, forgetLosses } from './accept-losses.ts'
import { acceptWorkloads } from './accept-workloads.ts'

/** Records that a person lives with one failure. A repeated acceptance changes nothing. */
export const acceptFailure = defineStep<'acceptFailure'>(
  { does: 'accept the failure of', refusedAs: 'SettingsRefused' },
  async ({ target, id, by, reason }, step) => {
    const { connections, attempt } = step
    const { holder } = (await connections.records.lease(attempt.signal)).value
    if (holder !== null && (await holderState(step, holder)) !== 'ended')
      throw failure(
        'ClusterBusy',
        'a rollout holds the Lease; wait until it has ended, or cancel it. noderoll status shows it',
      )
    const facts = await readFacts(step, [], 'now')
    refuseIfAny(anotherCluster(target, facts))
    const { members, machines, record } = facts
    const stored = [...facts.hiddenChanges, ...facts.changes]
    const failed = stored.filter((change) => change.failure?.id === id)
    const message = failed[0]?.failure?.message
    // While a later failure is open, success would suggest that it is accepted, too.
    const settled = stored.some((change) => change.failure !== null) ? [] : stored
    const earlier = settled.flatMap(({ accepted }) => accepted.failures).find((one) => one.id === id)
    const accepted: Acceptance | undefined =
      message === undefined ? earlier : { id, failure: message, by, reason, at: new Date().toISOString() }
    if (accepted === undefined) throw failure('SettingsRefused', sayUnknown(id, stored))
    const { harmed, baseline } = await acceptWorkloads(step, record.value, failed)
    const lowered = baseline ? withBaseline(record.value, baseline, () => false) : record.value
    const diminished = await diminishedNodes(step, union(failed.flatMap((change) => machinesToAccept(change, members))))
    const lost = [...diminished, ...(await lossesSinceVerification(new WorkloadReader(step), failed, members))]
    const others = members.filter((member) => !diminished.some(({ node }) => node === member.node))
    const changes = stored.map((one) =>
      failed.includes(one) ? withAcceptedLosses(withAcceptance(one, accepted, others, harmed), lost) : one,
    )
    attempt.mayStillAct()
    // The version makes sure that no rollout has begun since the checks.
    await connections.records.write(
      withDead(withStoredChanges(lowered, changes, machines), deadIn(failed, facts)),
      record.version,
      attempt.signal,
    )
    await inParallel(diminished, READS_AT_ONCE, (one) => forgetLosses(step, one))
    await avoidOnlyFor(step, changes, facts.nodes)
    const goingDown = bounded(union(failed.flatMap(brokenByChange)))
    const losses = lost.flatMap((one) => one.losses.map(({ kind, name }) => `${kind} ${name} on ${one.node.name}`))
    return {
      cluster: target.cluster,
      accepted,
      nodes: bounded(failed.flatMap((change) => machinesToAccept(change, others)).map(nameOf)),
      ...(losses.length > 0 && { losses: bounded(losses) }),
      workloads: bounded(harmed),
      ...(goingDown.length > 0 && { goingDown }),
      gates: union(failed.flatMap((change) => change.failure?.gates.map(({ name }) => name) ?? [])),
      ...showChanges(
        changes.filter((one) => isInSight(one, facts.machineGroups)),
        members,
      ),
    }
  },
)

/** A running machine is in no pool after the deletion of its Node. */
function deadIn(failed: readonly Change[], { members, machines, problems }: ClusterFacts): MachineKey[] {
  const withoutNode = machines.filter(({ name }) =>
    problems.some(({ of }) => of?.kind === 'machine' && of.name === name),
  )
  return failed.flatMap((change) => [
    ...keysOf(machinesToAccept(change, members).filter(isDown)),
    ...withoutNode.filter(reachOf(change)).map(({ id }) => keyOf(id)),
  ])
}

function sayUnknown(id: string, changes: readonly Change[]): string {
  const open = changes.flatMap(({ failure, ...change }) =>
    failure ? `${sayKind(change)} has the failure ${failure.id}` : [],
  )
  if (open.length === 0)
    return `the cluster has no open failure, so there is no failure ${id} to accept. Nothing was changed`
  return `no open failure has the id ${id}: ${sayReasons(open)}. Each failed rollout has its own id. Read the failure with noderoll status (clusterStatus), then accept that id`
}
