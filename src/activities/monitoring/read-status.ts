import type { ClusterStatus } from '../../api/activities.ts'
import { accountOf } from '../../core/account/account-of.ts'
import { nodesSoFar } from '../../core/account/so-far.ts'
import { showChanges } from '../../core/change/view.ts'
import { byName, compareNames } from '../../core/cluster/order.ts'
import { sayFinding } from '../../core/findings/finding.ts'
import { avoidedAmong } from '../../core/marks/avoid.ts'
import { beforeOf } from '../../core/marks/before-drain.ts'
import { whyMarked } from '../../core/marks/marked-nodes.ts'
import type { StateNow } from '../../core/model/applications.ts'
import { drainMarkOf } from '../../core/model/drain-mark.ts'
import type { LastStop } from '../../core/model/last-stop.ts'
import { isOutOfDate, nameOf } from '../../core/model/member.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import { isMove } from '../../core/model/node-drain.ts'
import type { ClusterState } from '../../core/model/record.ts'
import { poolScope } from '../../core/pools/pool-scope.ts'
import { waysOnOf } from '../../core/remedies/again.ts'
import { changesOfStop } from '../../core/remedies/last-stop.ts'
import { releaseDecisions } from '../../core/safety/release.ts'
import { bounded, MOST_NAMES } from '../../core/text/lists.ts'
import { type ClusterFacts, readFacts, reportPools, whyNotHealthy } from '../cluster/facts.ts'
import { readLastStop } from '../cluster/read-last-stop.ts'
import { readStateNow } from '../cluster/read-state-now.ts'
import { notThisCluster } from '../cluster/this-cluster.ts'
import { holderState } from '../lease/take-lease.ts'
import { defineStep, type Step } from '../run/define-step.ts'

/** Returns the state of the cluster, with at most 100 node names on each page (CKS-06). Needs no Lease. */
export const readStatus = defineStep<'readStatus'>(
  { does: 'read the status of', refusedAs: 'SettingsRefused', isPreview: () => true },
  async ({ target, page }, step) => {
    const { connections, attempt } = step
    const facts = await readFacts(step, [], 'recent')
    const { holder, since, signOfLife } = (await connections.records.lease(attempt.signal)).value
    const state = holder === null ? null : await holderState(step, holder)
    const working = state === 'ended' ? null : holder
    const { lastError, lastErrorKind, capacity } = facts.record.value
    const pools = reportPools(facts).map((pool) => ({ ...pool, outOfDateNodes: outOfDateNodes(facts, pool.pool) }))
    const marked = releaseDecisions(facts.nodes.toSorted(byName), facts.machines)
    const hidden = facts.hiddenChanges.filter(({ failure }) => failure !== null)
    const { openChanges } = showChanges([...hidden, ...facts.changes], facts.members)
    const { lastStop } = await readLastStop(step, facts)
    const applications = holder === null && (await applicationsNow(step, facts, lastStop))
    const stopped = lastStop ? changesOfStop(lastStop, facts.changes) : facts.changes
    const { lastDrain = null, beside } = facts.record.value
    const protectedNodes = bounded(
      facts.nodes
        .filter(drainMarkOf)
        .map(({ name }) => name)
        .sort(compareNames),
    )
    const end = (page + 1) * MOST_NAMES
    const onPage = <T>(list: readonly T[]) => list.slice(page * MOST_NAMES, end)
    const status: ClusterStatus = {
      cluster: target.cluster,
      state: await stateOf(step, facts, working),
      holder,
      holderSince: since,
      ...(signOfLife && { signOfLife }),
      ...(state && { holderState: state }),
      lastError,
      ...(lastErrorKind && { lastErrorKind }),
      ...(lastStop && { lastStop }),
      ...(applications && { applications }),
      ...(protectedNodes.length > 0 && { protectedNodes }),
      capacity,
      pools: pools.map((pool) => ({ ...pool, outOfDateNodes: onPage(pool.outOfDateNodes) })),
      ...(facts.nodes.some(({ isAvoided }) => isAvoided) && { avoidedNodes: bounded(avoidedAmong(facts.nodes)) }),
      marked: onPage(marked).map(({ node, decision }) => ({
        name: node.name,
        pool: facts.members.find((member) => member.node?.name === node.name)?.pool ?? '',
        why: whyMarked(node, decision, working),
      })),
      failed: onPage(marked).flatMap(({ node: { name, marks } }) =>
        marks.failure ? { node: name, reason: marks.failure.reason } : [],
      ),
      account: { ...accountOf(facts, null), ...(stopped.length > 0 && { soFar: nodesSoFar(facts.members, stopped) }) },
      scope: poolScope(facts, []),
      ...(openChanges && { openChanges }),
      ...(openChanges && holder === null && { remedies: waysOnOf(target.cluster, openChanges) }),
      problems: bounded(notThisCluster(target, facts).map(sayFinding)),
      nextPage: Math.max(marked.length, ...pools.map(({ outOfDate }) => outOfDate)) > end ? page + 1 : null,
    }
    if (beside === undefined) return status

    // Without machines, noderoll can say nothing about pools, or about the nodes that another job has left.
    const { account: _, scope: __, openChanges: ___, remedies: ____, ...ofNodes } = status
    const drained = lastDrain === null || isMove(lastDrain) ? [] : lastDrain.cordoned.names
    const awaitsUncordon = (node: NodeRecord): boolean => {
      const before = beforeOf(node)
      return before ? !before.isMove : node.unschedulable && drained.includes(node.name)
    }
    const awaiting = facts.nodes.filter(awaitsUncordon).map(({ name }) => name)
    const drains = {
      last: lastDrain,
      otherError: beside.lastError,
      awaitingUncordon: bounded(awaiting.sort(compareNames)),
    }
    return { ...ofNodes, drains, pools: [], marked: [], failed: [], nextPage: null }
  },
)

/** The check of the last stop has read the same. */
async function applicationsNow(step: Step, facts: ClusterFacts, stop: LastStop | undefined): Promise<StateNow> {
  if (stop?.applications === undefined) return readStateNow(step, facts)
  const { down, downBefore, others } = stop.checkedAt ? stop.applications : ({} as StateNow)
  return { ...(down && { down }), ...(downBefore && { downBefore }), ...(others && { others }) }
}

/** Returns the cluster state. A stored `Updating` counts as `Alert` if no rollout is running (CKS-07). */
async function stateOf(step: Step, facts: ClusterFacts, working: string | null): Promise<ClusterState> {
  const { state } = facts.record.value
  if (state !== null) return state === 'Updating' && working === null ? 'Alert' : state
  return (await whyNotHealthy(step, facts)).length === 0 ? 'Running' : 'Alert'
}

function outOfDateNodes(facts: ClusterFacts, name: string): string[] {
  return facts.members
    .filter((member) => member.pool === name && isOutOfDate(member))
    .map(nameOf)
    .sort(compareNames)
}
