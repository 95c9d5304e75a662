import type { Member } from '../../../core/model/member.ts'
import type { TaskHost } from '../../../core/model/task.ts'
import { DONE, progressOf } from '../../../core/model/task-progress.ts'
import { type Effect, forOnePayload, MOST_EARLIER_HOSTS, type SamePackages } from '../../../core/tasks/effect.ts'
import { inParallel } from '../../../ports/in-parallel.ts'
import type { TaskCall, TaskEnd } from '../../../ports/tasks.ts'
import type { ClusterFacts } from '../../cluster/facts.ts'
import type { Step } from '../../run/define-step.ts'
import { readHostEffect } from '../../tasks/host-effect.ts'
import { asTaskHosts } from '../../tasks/task-call.ts'
import { runningChanges } from '../../workloads/changed-facts.ts'

const HOSTS_AT_ONCE = 20

/** For the report. */
export async function readEffect(step: Step, call: TaskCall, end?: TaskEnd): Promise<Effect> {
  const { waysBack: _, ...effect } = await readHostEffect(step, call, end)
  return effect
}

/** Asks the hosts that earlier attempts at this change have finished. A killed command has left no report of them. */
export async function readEarlierEffects(
  step: Step,
  facts: ClusterFacts,
  callOf: (host: TaskHost) => TaskCall,
): Promise<SamePackages[]> {
  const changes = runningChanges(facts)
  const isDone = ({ machine }: Member): boolean =>
    machine.host?.bootId !== undefined && changes.some((change) => progressOf(change, machine.id) === DONE)
  const hosts = asTaskHosts(facts.members.filter(isDone).slice(0, MOST_EARLIER_HOSTS), facts)
  const effects = await inParallel(hosts, HOSTS_AT_ONCE, async (host) => ({
    name: host.node ?? host.machineName,
    pool: host.pool,
    ...(await readEffect(step, callOf(host), {})),
  }))
  return forOnePayload(effects)
}
