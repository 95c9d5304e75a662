import { batchNodeName, sayBatch } from '../../core/model/batch.ts'
import type { Rollout } from '../rollout.ts'
import { SLACK_SECONDS, step } from '../steps.ts'
import { awaitRecovery } from '../workloads/recovery.ts'
import type { RollingNode } from './rolling-node.ts'
import { asStepOf } from './step-failed.ts'

/** A step knows only the nodes at its start, so it must be short. In a long wait, longer steps keep the history small. */
const STEP_SECONDS = { least: 3, most: 60, perSecondWaited: 0.2 }

const TURN = 'its turn to drain'

/** Runs `prepare`, and then waits until the node may be drained (VMSS-14). Until then, the node stays in service. */
export async function takeTurnAfter(node: RollingNode, prepare: () => Promise<void>): Promise<void> {
  const { rollout } = node
  const { takesTurn, machineId } = node.job.node
  if (!takesTurn) return prepare()
  rollout.fleet.nodes.enqueue(machineId)
  try {
    await prepare()
    await rollout.whileAdmitted('begin', () => untilTurn(node))
    node.gotItsTurn()
  } finally {
    leaveQueue(rollout, machineId)
  }
}

async function untilTurn(node: RollingNode): Promise<void> {
  const { rollout, job, name } = node
  const { turns, fleet } = rollout
  node.enter('waiting')
  fleet.nodes.hear(name, [TURN])
  turns.join(job.node)
  while (turns.waiting.includes(job.node)) {
    rollout.mustAdmit('begin')
    const checked = turns.checks.run('turn', () => grantTurns(node))
    await asStepOf(name, 'preflight', checked)
  }
}

async function grantTurns({ rollout, cohort }: RollingNode): Promise<void> {
  const { spec, fleet, display, workloads, turns } = rollout
  const { least, most, perSecondWaited } = STEP_SECONDS
  const limitSeconds = Math.min(most, Math.max(least, ((Date.now() - turns.movedAtMs) / 1000) * perSecondWaited))
  const waiting = { ...cohort.batch, nodes: turns.waiting }
  const ahead = fleet.nodes.running.filter(({ isQueued }) => !isQueued)
  const options = { summary: sayBatch(waiting), budgetSeconds: spec.limits.preflightSeconds + most + SLACK_SECONDS }
  const input = { spec, waiting, ahead, disturbance: workloads.disturbance, limitSeconds }
  const turn = await step('awaitTurn', options, input)
  workloads.hear(turn.workloads, waiting.pool)
  for (const machineId of turn.granted) leaveQueue(rollout, machineId)
  for (const name of turns.waiting.map(batchNodeName)) fleet.nodes.hear(name, [TURN, ...(turn.why[name] ?? [])])
  display.show()
  // No node is ahead, so nothing else limits this wait.
  if (turn.workloads?.awaited.length) await awaitRecovery(rollout, turn.workloads.awaited)
}

function leaveQueue({ fleet, turns }: Rollout, machineId: string): void {
  turns.leave(machineId)
  fleet.nodes.dequeue(machineId)
}
