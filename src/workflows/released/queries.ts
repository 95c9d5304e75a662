import { condition } from '@temporalio/workflow'
import { type Batch, type BatchNode, batchNodeName, takesDown } from '../../core/batch.js'
import type { Control } from '../control.js'
import type { BatchContext } from './batch-context.js'

const MOST_CHANGES = 2

/** Waits while the rollout is paused. Returns false if it was cancelled (CKS-20). */
export async function mayGoOn(control: Control): Promise<boolean> {
  if (control.paused && control.cancel.kind === 'no') {
    control.enter('paused')
    const since = Date.now()
    await condition(() => !control.paused || control.cancel.kind !== 'no')
    control.pausedMs += Date.now() - since
  }
  return control.cancel.kind === 'no'
}

export function countChange({ changes }: BatchContext, node: BatchNode): void {
  if (takesDown(node)) changes.set(node.machineId, (changes.get(node.machineId) ?? 0) + 1)
}

/** Finds a node that this run must not change again. Returns its name and the reason, or null if there is none. */
export function changedTooOften({ changes }: BatchContext, { nodes }: Batch): { node: string; message: string } | null {
  const found = nodes.find((one) => takesDown(one) && (changes.get(one.machineId) ?? 0) >= MOST_CHANGES)
  if (found === undefined) return null
  const node = batchNodeName(found)
  const message = `${node} was changed ${MOST_CHANGES} times, but is out of date again (${found.why}). Find the tool that restores the old settings, then start the rollout again`
  return { node, message }
}

/** Returns the step at which a batch is blocked, and the reasons that its activities have reported. */
export function blockedStep(control: Control, batch: Batch): { step: string; waitsFor: readonly string[] } {
  const nodes = control.nodes.shown.filter(({ node }) => batch.nodes.map(batchNodeName).includes(node))
  const draining = nodes.filter(({ step }) => step === 'drain')
  if (nodes.some(({ step }) => step === 'cordon')) return { step: 'cordon', waitsFor: [] }
  if (draining.length === 0) return { step: 'preflight', waitsFor: control.nodes.waitsFor }
  return { step: 'drain', waitsFor: draining.flatMap(({ waitsFor }) => waitsFor) }
}
