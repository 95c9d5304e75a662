import type { Applications } from '../../core/model/applications.ts'
import { union } from '../../core/model/change.ts'
import type { LastStop } from '../../core/model/last-stop.ts'
import type { Replicas, WorkloadId } from '../../core/model/workload-state.ts'
import { lastStopOf, withStateNow, workloadsIn } from '../../core/remedies/last-stop.ts'
import { isOfOperator } from '../../core/workloads/workload.ts'
import { PortError } from '../../ports/errors.ts'
import type { Step } from '../run/define-step.ts'
import type { ClusterFacts } from './facts.ts'
import { readStateNow } from './read-state-now.ts'

const GONE: Replicas = { ready: 0, wanted: 0 }

/** Returns the stored account, with today's state of the applications if noderoll can read it. */
export async function readLastStop(step: Step, facts: ClusterFacts): Promise<{ lastStop?: LastStop }> {
  const stop = lastStopOf(facts.record.value)
  if (stop?.applications === undefined) return stop ? { lastStop: stop } : {}
  try {
    const applications = await readAgain(step, facts, stop.applications)
    return { lastStop: applications ? { ...stop, applications, checkedAt: new Date().toISOString() } : stop }
  } catch (error) {
    if (!(error instanceof PortError)) throw error
    return { lastStop: stop }
  }
}

async function readAgain(step: Step, facts: ClusterFacts, stored: Applications): Promise<Applications | undefined> {
  const [{ cluster }, { signal }] = [step.connections, step.attempt]
  const state = await readStateNow(step, facts, stored.downBefore)
  const replicasOf = async (id: WorkloadId): Promise<[WorkloadId, Replicas][]> => {
    // noderoll cannot read what an operator wants.
    if (isOfOperator(id)) return state.others ? [[id, { ready: state.down?.includes(id) ? 0 : 1, wanted: 1 }]] : []
    const found = await cluster.workload(id, signal)
    return found === 'forbidden' ? [] : [[id, found === 'gone' ? GONE : found]]
  }
  const ids = workloadsIn(stored)
  const now = new Map((await Promise.all(ids.map(replicasOf))).flat())
  const hasNews = ids.length > 0 || state.others !== undefined || state.down !== undefined
  if (!hasNews || now.size < ids.length) return undefined
  const nodes = union(stored.failedPods?.flatMap(({ node, movedTo }) => (movedTo ? [] : node)) ?? [])
  return withStateNow(stored, state, now, (await Promise.all(nodes.map((node) => cluster.podsOn(node, signal)))).flat())
}
