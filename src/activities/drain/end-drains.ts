import { tidyBefore, together } from '../../core/marks/before-drain.ts'
import { type DrainEnd, endChange, isLeftEmpty } from '../../core/marks/drain.ts'
import { drainMarkOf } from '../../core/model/drain-mark.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import { inParallel } from '../../ports/in-parallel.ts'
import { readLocalVolumes } from '../data/data-loss.ts'
import { changeNode } from '../node/change-node.ts'
import type { Step } from '../run/define-step.ts'

const WRITES_AT_ONCE = 10

/** False for a node that only awaits its uncordon. */
export function hasDrainMarks(node: NodeRecord): boolean {
  return drainMarkOf(node) !== null || tidyBefore(node) !== null
}

/** Ends the drain of those nodes that have its mark. Returns the names of the nodes that it has uncordoned. */
export async function endDrains(step: Step, nodes: readonly NodeRecord[], end: DrainEnd): Promise<string[]> {
  const holding = await withLocalData(
    step,
    nodes.filter((node) => isLeftEmpty(node, end)),
  )
  const opened = await inParallel(nodes.filter(hasDrainMarks), WRITES_AT_ONCE, async ({ name }) => {
    const changed = await changeNode(step, name, (now) => {
      const change = endChange(now, holding.has(name) ? 'doubted' : end)
      return {
        change: together(change, tidyBefore({ ...now, unschedulable: change?.unschedulable ?? now.unschedulable })),
      }
    })
    return changed?.decision.change?.unschedulable === false ? [name] : []
  })
  return opened.flat()
}

/** An autoscaler would delete an empty node, and its data with it. If the volumes are unknown, any node may have one. */
async function withLocalData(step: Step, nodes: readonly NodeRecord[]): Promise<ReadonlySet<string>> {
  if (nodes.length === 0) return new Set()
  const volumes = await readLocalVolumes(step)
  const holdsData = (node: NodeRecord): boolean =>
    drainMarkOf(node)?.hasFiles === true || volumes.kind !== 'read' || volumes.on(node).length > 0
  return new Set(nodes.filter(holdsData).map(({ name }) => name))
}
