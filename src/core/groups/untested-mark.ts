import type { NodeChange, NodeRecord } from '../model/node.ts'

/** A new node joins without a cordon. This annotation shows that noderoll has cordoned it until its test pod passes. */
export const UNTESTED_MARK = 'noderoll.io/untested'

export function awaitsTestPod({ unschedulable, annotations, marks }: NodeRecord): boolean {
  return unschedulable && marks.bootId === null && UNTESTED_MARK in annotations
}

export function cordonUntilTested({ unschedulable }: NodeRecord): NodeChange | null {
  return unschedulable ? null : { unschedulable: true, annotations: { [UNTESTED_MARK]: 'true' } }
}

export function uncordonAfterTest({ annotations, marks }: NodeRecord): NodeChange | null {
  if (!(UNTESTED_MARK in annotations)) return null
  // The uncordon of a node that had failed also removes its other marks.
  return { annotations: { [UNTESTED_MARK]: null }, ...(marks.bootId === null && { unschedulable: false }) }
}
