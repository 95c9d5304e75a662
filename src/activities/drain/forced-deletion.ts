import { claimForce, podToForce } from '../../core/drain/force.ts'
import type { PodStanding } from '../../core/drain/standing.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import { type PodRecord, podName } from '../../core/model/pods.ts'
import type { Forced } from '../../core/model/record.ts'
import type { DrainPolicy } from '../../core/model/spec.ts'
import { PortError } from '../../ports/errors.ts'
import type { Step } from '../run/define-step.ts'
import { updateRecord } from '../run/update-record.ts'
import type { Writers } from './writers.ts'

/** Minimum time between two attempts to delete a pod despite its disruption budget. */
const TRY_AGAIN_MS = 30_000

/**
 * Implements `drain.onBlocked: force`: deletes a pod despite its disruption budget, with the pod's own grace period.
 *
 * First records the deletion in the ConfigMap `noderoll`, so that two drains never force deletions at the same time.
 */
export function forcedDeletion(step: Step, policy: DrainPolicy, writers: Writers) {
  const { connections, attempt } = step
  const { cluster } = connections
  /** One sentence for each deleted pod. Includes pods that earlier attempts of this activity deleted. */
  const warnings = [...(attempt.before.forced ?? [])]
  const budgets = [...(attempt.before.forcedBudgets ?? [])]
  let refused: readonly string[] = []
  let tryAgainAtMs = 0
  let isForbidden = false
  return { warnings, budgets, forceOne }

  /** Deletes at most one pod, if `mayStill` allows it. Returns why the API server refused this, or an empty list. */
  async function forceOne(
    left: readonly PodStanding[],
    node: NodeRecord,
    mayStill: (pod: PodRecord) => Promise<boolean>,
  ): Promise<readonly string[]> {
    if (policy.onBlocked !== 'force' || isForbidden || performance.now() < tryAgainAtMs) return refused
    const drainSeconds = attempt.sinceScheduledMs() / 1000
    const found = podToForce(left, drainSeconds, policy.force)
    if (found === null || found.standing.kind !== 'held') return refused
    tryAgainAtMs = performance.now() + TRY_AGAIN_MS
    const { pod } = found
    refused = []
    // Do a dry run first, so that noderoll does not record a deletion for which it has no permission.
    if (!(await tryDelete(pod, true))) return refused
    const forced: Forced = { at: new Date().toISOString(), pod: podName(pod), node: node.name }
    if (!(await claimTurn(forced)) || !(await mayStill(pod)) || !(await tryDelete(pod, false))) return refused
    const warning =
      `pod ${podName(pod)} on ${node.name} was deleted although it was protected by ${found.standing.why}: ` +
      `the drain had lasted ${Math.round(drainSeconds)} s, and drain.onBlocked is "force"`
    warnings.push(warning)
    budgets.push(found.standing.budget)
    attempt.note({ forced: warnings, forcedBudgets: budgets })
    await cluster.nodeEvent(node, 'Warning', 'DeletedPastBudget', warning)
    return refused
  }

  /** Returns whether the API server deleted the pod. If `tryOnly` is true, only tests whether it would do this. */
  async function tryDelete(pod: PodRecord, tryOnly: boolean): Promise<boolean> {
    attempt.mayStillAct()
    try {
      const answer = tryOnly ? await cluster.deletePod(pod, true, attempt.signal) : await writers.stopOrDelete(pod)
      return answer === 'accepted'
    } catch (error) {
      if (!(error instanceof PortError) || error.kind !== 'refused') throw error
      isForbidden = error.notAllowed
      const advice = isForbidden
        ? '; drain.onBlocked "force" needs the ClusterRole noderoll-force (deploy/rbac.yaml)'
        : ''
      refused = [`noderoll could not delete pod ${podName(pod)}: ${error.message}${advice}`]
      return false
    }
  }

  async function claimTurn(forced: Forced): Promise<boolean> {
    let isMine = false
    await updateRecord(step, (record) => {
      const lastForced = claimForce(record.lastForced, forced, policy.force)
      isMine = lastForced === forced
      return { ...record, lastForced }
    })
    return isMine
  }
}
