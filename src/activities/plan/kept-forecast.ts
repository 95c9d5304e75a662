// A forecast reads the whole cluster, and asks its webhooks. So the steps that start a drain share one.

import type { PlanReport } from '../../api/activities.ts'
import { rolesIn } from '../../core/cluster/drain-roles.ts'
import { usersOf } from '../../core/drain/disruption-budgets.ts'
import { type Finding, isRefusal } from '../../core/findings/finding.ts'
import type { RolloutSpec } from '../../core/model/spec.ts'
import type { WorkloadId } from '../../core/model/workload-state.ts'
import { type Cluster, RECENT_SECONDS } from '../../ports/cluster.ts'
import { budgetsOn } from '../batch/budgets.ts'
import type { Step } from '../run/define-step.ts'
import { WorkloadReader } from '../workloads/workload-reader.ts'

export interface Forecast {
  readonly report: PlanReport
  /** Why the job must not begin. */
  readonly harms: readonly Finding[]
  /** The workloads of a drain with a pod that no other node can run. */
  readonly tied: readonly WorkloadId[]
  /** True if new nodes are still starting, so `harms` can lack some. */
  readonly isEarly: boolean
}

interface Kept {
  readonly forecast: Forecast
  readonly atMs: number
  readonly holder: string
  readonly basis: string | null
}

const KEPT = new WeakMap<Cluster, Kept>()

/**
 * Returns the forecast that this drain has just made, or makes one. A plan has no holder, and always makes one. The
 * holder of the Lease takes the forecast of a plan only if its basis is still the same.
 */
export async function keptForecast(step: Step, spec: RolloutSpec, make: () => Promise<Forecast>): Promise<Forecast> {
  const [{ cluster }, { holder }] = [step.connections, step]
  const last = KEPT.get(cluster)
  const basis = holder === '' || last?.holder === '' ? await readBasis(step, spec) : null
  const isOwn = holder !== '' && (last?.holder === holder || (last?.holder === '' && last.basis === basis))
  const isValid = isOwn && Date.now() - last.atMs < RECENT_SECONDS * 1000
  KEPT.delete(cluster)
  const { forecast, atMs } = isValid ? last : { forecast: await make(), atMs: Date.now() }
  if (!forecast.harms.some(isRefusal)) KEPT.set(cluster, { forecast, atMs, holder, basis })
  return forecast
}

/** The spec, all nodes, the pods that must leave, and their PDBs. Other pods change all the time in a large cluster. */
async function readBasis(step: Step, spec: RolloutSpec): Promise<string> {
  const [{ cluster }, { signal }] = [step.connections, step.attempt]
  const [nodes, all] = await Promise.all([cluster.recentNodes(signal), cluster.allPods('recent', signal)])
  const names = rolesIn(nodes, spec.job?.drain ?? {}).sources.map(({ name }) => name)
  const pods = names.map((node) => ({ node, pods: all.on(node).toSorted((a, b) => a.uid.localeCompare(b.uid)) }))
  const budgets = (await budgetsOn(step, new WorkloadReader(step), names)).filter((one) => usersOf(one, pods).length)
  const changesByItself = /Seconds$|^resourceVersion$/
  const state = JSON.stringify([nodes, pods, budgets], (key, value) => (changesByItself.test(key) ? undefined : value))
  return JSON.stringify({ ...spec, job: spec.job?.drain }) + state
}
