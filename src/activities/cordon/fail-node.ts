import { markFailed } from '../../core/marks/outcome.ts'
import type { Machine } from '../../core/model/machine.ts'
import { sayStep } from '../../core/model/progress.ts'
import { changeNode, writerOf } from '../node/change-node.ts'
import { joinedNode } from '../node/my-node.ts'
import { defineStep } from '../run/define-step.ts'
import { warning } from '../run/node-events.ts'
import { pause } from '../run/wait.ts'

/** A cloud can ration the reads of a machine. The cordon of a failed node must not wait for that. */
const WAIT_FOR_MACHINE_MS = 2_000

/** Cordons a node whose change failed, and records the failure in the annotation `noderoll.io/failure` (K2). */
export const failNode = defineStep<'failNode'>(
  { does: 'write the annotation noderoll.io/failure on', refusedAs: 'ReleaseIncomplete', logAs: 'failed' },
  async (input, step) => {
    const { reason } = input
    const { machines } = step.connections
    const mark = async (machine: string) => {
      const name = await joinedNode(step, input)
      const failed = { step: input.step, reason, machine }
      return name === null ? null : changeNode(step, name, (node) => markFailed(node, input, failed, writerOf(step)))
    }
    const reading = machines.get(input.node.machineId, step.attempt.signal)
    const waiting = pause(WAIT_FOR_MACHINE_MS, step.attempt.signal)
    if ((await Promise.race([reading, waiting])) === undefined) await mark('unknown')
    const found = await reading
    const machine = sayMachine(found)
    const state = { machine, power: found?.power ?? null }
    const marked = await mark(machine)
    const event = warning(
      'NoderollFailed',
      `The step ${sayStep(input.step)} failed. Machine: ${machine}. Reason: ${reason}`,
    )
    if (marked !== null && marked.decision.kind !== 'refused') step.tell(marked.node, event)
    return state
  },
)

function sayMachine(machine: Machine | null): string {
  if (machine === null) return 'deleted'
  const disk = machine.rootDiskGiB === null ? '' : `, root disk ${machine.rootDiskGiB} GiB`
  const operation = machine.operation === null ? '' : `, ${machine.operation} in progress`
  const offering = machine.host === undefined ? `, offering ${machine.offering}` : ''
  return `${machine.power}${offering}${disk}${operation}`
}
