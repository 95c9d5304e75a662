import type { Choice } from '../api/workloads.ts'
import { afterDrain, afterNode, saySlowStart } from '../core/choice/slow-start.ts'
import { isDrained, takesDown } from '../core/model/batch.ts'
import { withinRoom } from './choice-room.ts'
import type { RollingNode } from './node/rolling-node.ts'
import { asStepOf } from './node/step-failed.ts'
import type { Rollout } from './rollout.ts'
import { step } from './steps.ts'

/** Keeps as many of the chosen nodes as the slow start allows. Nodes that only return to service always pass. */
export function withinSlowStart({ spec, fleet }: Rollout, choice: Choice, inProgress: number): Choice {
  if (!spec.slowStart || choice.kind !== 'batch' || !choice.batch.nodes.some(takesDown)) return choice
  const pace = fleet.slowStartOf(choice.batch.pool)
  const room = pace.slots - inProgress
  if (room < choice.batch.nodes.length) fleet.look({ ...choice.view, waits: [saySlowStart(pace, spec.job)] })
  return withinRoom(choice, room)
}

/** Notes what the drain has shown. Without a drain or the checks of workloads, the verification is the only evidence. */
export async function noteTrial(node: RollingNode, hasRunPods: boolean): Promise<void> {
  const { name, job, rollout } = node
  const { spec, fleet, workloads } = rollout
  if (!spec.slowStart || !takesDown(job.node) || job.node.isNoCanary) return
  const movesPods = workloads.isOn && isDrained(job.node)
  const evicted = movesPods ? workloads.evictedFrom(name) : []
  const find = (): Promise<readonly string[]> =>
    asStepOf(name, 'recovery', step('findPodsWithoutRoom', { summary: name }, { spec, workloads: evicted }))
  const withoutRoom = evicted.length === 0 ? [] : await rollout.whileAdmitted('takeDown', find)
  const trial = { hasRunPods: hasRunPods || !movesPods, withoutRoom }
  node.tried(trial)
  fleet.pace(job.node.pool, (before) => afterDrain(before, trial, fleet.nodes.running.length))
}

export function countInSlowStart({ rollout, job, trial }: RollingNode): void {
  if (trial !== null) rollout.fleet.pace(job.node.pool, (before) => afterNode(before, trial))
}
