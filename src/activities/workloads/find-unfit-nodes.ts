import { nameOf } from '../../core/model/member.js'
import { sinceByName } from '../../core/workloads/changed-nodes.js'
import { missingPods, workloadOf, workloadPolicy } from '../../core/workloads/workload.js'
import { inParallel } from '../../ports/in-parallel.js'
import { defineStep } from '../run/define-step.js'
import { readChanged } from './changed-facts.js'
import { MOST_UNFIT_NODES, unfitNodes } from './unfit-nodes.js'
import { READS_AT_ONCE, WorkloadReader } from './workload-reader.js'

/** Finds the changed nodes that have blocked a drain, because the successors of its pods cannot start there. */
export const findUnfitNodes = defineStep<'findUnfitNodes'>(
  { does: 'check the changed nodes of', refusedAs: 'WorkloadsUnhealthy' },
  async ({ spec, workloads, changes }, step) => {
    const reader = new WorkloadReader(step, spec)
    const changed = (await readChanged(step, spec, changes, 'recent')).changed.slice(-MOST_UNFIT_NODES)
    const pods = await inParallel(changed, READS_AT_ONCE, ({ member }) => reader.podsOn(nameOf(member)))
    const wereWhole = new Set(workloads.filter((one) => missingPods(one) === 0).map(({ id }) => id))
    // A pod from the last moments of the drain has had no time to start.
    const leastSeconds = Math.min(spec.drain.timeoutSeconds, workloadPolicy(spec).timeoutSeconds) / 2
    const waiting = pods
      .flat()
      .filter((pod) => wereWhole.has(workloadOf(pod) ?? '') && (pod.ageSeconds ?? 0) >= leastSeconds)
    return unfitNodes(waiting, changed, reader, {
      nowMs: reader.nowMs,
      changed: sinceByName(changed),
      inProgress: new Set(),
    })
  },
)
