import type { Choice } from '../../api/workloads.ts'
import { batchNodeName, leftToRoll, takesDown } from '../../core/model/batch.ts'
import type { SteeringState } from '../../core/model/steering-state.ts'
import { leftInStage } from '../../core/steering/stages.ts'
import { isToDelete } from '../../core/strategies/rules.ts'
import { sayReasons } from '../../core/text/lists.ts'
import { withinRoom } from '../choice-room.ts'
import type { RollingNode } from '../node/rolling-node.ts'
import type { Rollout } from '../rollout.ts'
import { askAdmission } from './ask.ts'
import { noteChoice } from './object-gates.ts'

/** Asks the admission about a choice. Nodes that only return to service always pass. */
export async function isAdmitted(rollout: Rollout, choice: Choice): Promise<boolean> {
  const { spec, change, steering, policy } = rollout
  if (spec.steering === undefined) return true
  noteChoice(rollout, choice)
  const pool = choice.kind === 'batch' && choice.batch.nodes.some(takesDown) ? choice.batch.pool : null
  steering.expectNodeOf(pool)
  if (pool === null && choice.kind !== 'done') return true
  // While a rollout settles a change, the other nodes of its stages are still to come.
  steering.endStages(policy, (other) => other !== pool && !change.isSettling)
  if (pool !== null) {
    const machines = choice.view.counts.find((one) => one.pool === pool)?.machines
    steering.enterPool(pool, machines)
    steering.announce(nextInStage(rollout, choice))
  }
  return (await askAdmission(rollout, 'takeSlot')).kind === 'yes'
}

function nextInStage({ policy, steering }: Rollout, choice: Choice): SteeringState['next'] {
  if (choice.kind !== 'batch') return undefined
  const { pool, nodes } = choice.batch
  const due = leftToRoll(choice.view.counts.filter((one) => one.pool === pool))
  const skipped = choice.view.skipped.filter((one) => one.pool === pool).length
  const count = Math.max(1, Math.min(leftInStage(policy, steering.state, pool), due - skipped))
  const first = nodes.slice(0, count)
  return { count, names: first.map(batchNodeName), change: sayReasons([...new Set(first.map(({ why }) => why))], 2) }
}

/** Keeps as many of the admitted nodes as their stage has room for. */
export function withinStage({ steering, fleet, policy }: Rollout, choice: Choice, inProgress: number): Choice {
  const pool = steering.state.nextPool
  if (choice.kind !== 'batch' || pool === null) return choice
  steering.takeSlot(pool)
  const room = leftInStage(policy, steering.state, pool) - inProgress
  // The other nodes now wait for the next stage, whatever else has kept them out of this choice.
  if (room <= choice.batch.nodes.length) fleet.look({ ...choice.view, waits: [] })
  return withinRoom(choice, room)
}

export function countInStage({ rollout: { spec, change, steering }, job, chosenAtMs, spare }: RollingNode): void {
  // A machine that its group did not need leaves no new node for the soak to watch.
  if (spec.steering !== undefined && isToDelete(job.node) && spare === undefined) {
    change.apply({ kind: 'untouched', pool: job.node.pool, machineId: job.node.machineId })
    return
  }
  const { machineId, pool } = job.node
  if (spec.steering === undefined || !(takesDown(job.node) || steering.state.unfinished.includes(machineId))) return
  change.observe({ kind: 'finished', machineId })
  if (!job.node.isNoCanary) steering.countNode(pool, (Date.now() - chosenAtMs) / 1000)
}
