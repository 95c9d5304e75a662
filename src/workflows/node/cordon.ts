import { Withdrawn } from '../rollout.ts'
import type { RollingNode } from './rolling-node.ts'

/** Thrown if a node turns out to need no change. */
export class UpToDate extends Withdrawn {}

/** Waits until the cluster can do without the node (CKS-12, CKS-13). */
export async function preflight(node: RollingNode): Promise<void> {
  node.enter('waiting')
  node.spend(await node.cohort.preflight())
}

/** Marks and cordons the node, and records its baseline (CKS-15). */
export async function cordon(node: RollingNode): Promise<void> {
  node.rollout.mustAdmit(node.cohort.intent)
  node.enter('cordon')
  node.reach('cordon')
  const found = (await node.cohort.cordon()).find(({ machineId }) => machineId === node.job.node.machineId)
  if (found?.kind === 'cordoned') {
    node.useBaseline(found.baseline)
    return
  }
  node.reach('nothing')
  switch (found?.kind) {
    case 'upToDate':
      throw new UpToDate()
    case 'startedMeanwhile':
      throw new Withdrawn('its machine has started since it was chosen')
    case 'later':
      node.rollout.display.note(found.why)
      throw new Withdrawn(found.why)
    default:
      throw new Error(`this worker does not know the answer of cordonNodes for ${node.name}; upgrade the worker`)
  }
}
