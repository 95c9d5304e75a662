import { tidyBefore, together } from '../../core/marks/before-drain.ts'
import { type DrainEnd, endChange } from '../../core/marks/drain.ts'
import { drainMarkOf } from '../../core/model/drain-mark.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import { inParallel } from '../../ports/in-parallel.ts'
import type { Step } from '../run/define-step.ts'
import { changeNode } from './change-node.ts'

const WRITES_AT_ONCE = 10

/** False for a node that only awaits its uncordon. */
export function hasDrainMarks(node: NodeRecord): boolean {
  return drainMarkOf(node) !== null || tidyBefore(node) !== null
}

/** Ends the drain of those nodes that have its mark. Returns the names of the nodes that it has uncordoned. */
export async function endDrains(step: Step, nodes: readonly NodeRecord[], end: DrainEnd): Promise<string[]> {
  const opened = await inParallel(nodes.filter(hasDrainMarks), WRITES_AT_ONCE, async ({ name }) => {
    const changed = await changeNode(step, name, (now) => {
      const change = endChange(now, end)
      return {
        change: together(change, tidyBefore({ ...now, unschedulable: change?.unschedulable ?? now.unschedulable })),
      }
    })
    return changed?.decision.change?.unschedulable === false ? [name] : []
  })
  return opened.flat()
}
