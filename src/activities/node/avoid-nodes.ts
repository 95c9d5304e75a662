import { avoidedAmong } from '../../core/marks/avoid.js'
import type { Change } from '../../core/model/change.js'
import type { NodeRecord } from '../../core/model/node.js'
import { nodesOfFailedPods } from '../../core/rescue/noted-pods.js'
import { inParallel } from '../../ports/in-parallel.js'
import type { Step } from '../run/define-step.js'
import { changeNode } from './change-node.js'

const WRITES_AT_ONCE = 10

/** Sets or removes the taint `noderoll.io/avoid`, and no other. */
export async function setAvoided(step: Step, names: readonly string[], isAvoided: boolean): Promise<void> {
  await inParallel(names, WRITES_AT_ONCE, (name) =>
    changeNode(step, name, (node) => ({ change: Boolean(node.isAvoided) === isAvoided ? null : { isAvoided } })),
  )
}

/** Removes the taint from each node on which no pod of these changes has failed. */
export function avoidOnlyFor(step: Step, changes: readonly Change[], nodes: readonly NodeRecord[]): Promise<void> {
  const kept = nodesOfFailedPods(changes)
  return setAvoided(
    step,
    avoidedAmong(nodes).filter((name) => !kept.includes(name)),
    false,
  )
}
