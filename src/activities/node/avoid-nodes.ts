import { isOwn } from '../../core/change/events.ts'
import { avoidedAmong } from '../../core/marks/avoid.ts'
import type { Change } from '../../core/model/change.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import { drainAmong, isMaintenance } from '../../core/model/node-drain.ts'
import { nodesToAvoid } from '../../core/rescue/noted-pods.ts'
import { inParallel } from '../../ports/in-parallel.ts'
import type { Step } from '../run/define-step.ts'
import { pause } from '../run/wait.ts'
import { changeNode } from './change-node.ts'

const WRITES_AT_ONCE = 10
/** The scheduler learns of a taint through its own watch. */
const SCHEDULER_MS = 1_000

/** Sets or removes the taint `noderoll.io/avoid`, and no other. */
async function setAvoided(step: Step, names: readonly string[], isAvoided: boolean): Promise<void> {
  await inParallel(names, WRITES_AT_ONCE, (name) =>
    changeNode(step, name, (node) => ({ change: Boolean(node.isAvoided) === isAvoided ? null : { isAvoided } })),
  )
}

/** Removes the taint from each node that these changes do not avoid. */
export function avoidOnlyFor(step: Step, changes: readonly Change[], nodes: readonly NodeRecord[]): Promise<void> {
  const kept = nodesToAvoid(changes)
  return setAvoided(
    step,
    avoidedAmong(nodes).filter((name) => !kept.includes(name)),
    false,
  )
}

/** Like `setAvoided`, for a step that evicts pods next. */
export async function steerPods(step: Step, names: readonly string[], isAvoided: boolean): Promise<void> {
  if (names.length === 0) return
  await setAvoided(step, names, isAvoided)
  await pause(SCHEDULER_MS, step.attempt.signal)
}

/** The evicted pods of a retry test the repair. An undo must not send pods to such a node before it has reached it. */
export async function stopAvoidingBeforeDrain(step: Step): Promise<void> {
  const avoided = avoidedAmong(await step.connections.cluster.recentNodes(step.attempt.signal))
  if (avoided.length === 0) return
  const { changes = [], beside } = (await step.connections.records.read(step.attempt.signal)).value
  const own = changes.filter((change) => isOwn(change, step.holder))
  // A node that needs a second turn must not send its pods to the others that still fail.
  const isRepairing = own.some(({ isUndone, failure }) => isUndone || (failure && failure.soakSeconds === null))
  if (own.length === 0 || isRepairing || isMaintenance(drainAmong(own))) return
  const kept = nodesToAvoid([...changes.filter((change) => !own.includes(change)), ...(beside?.changes ?? [])])
  await steerPods(
    step,
    avoided.filter((name) => !kept.includes(name)),
    false,
  )
}

/** A retry that ends early gives its nodes the taint again, until their workloads have shown a repair. */
export async function avoidAfterRollout(
  step: Step,
  changes: readonly Change[],
  nodes: readonly NodeRecord[],
  isDone: boolean,
): Promise<void> {
  const open = changes.filter((change) => !(isDone && isOwn(change, step.holder)))
  await avoidOnlyFor(step, open, nodes)
  await setAvoided(step, nodesToAvoid(open.filter((change) => isOwn(change, step.holder))), true)
}
