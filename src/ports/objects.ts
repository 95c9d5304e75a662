import type { ObjectGate } from '../core/model/gate.ts'
import type { TestedObject } from '../core/steering/object-reading.ts'
import type { Deadline } from './deadline.ts'

/** Kubernetes objects of any resource. Their content does not leave this port. */
export interface Objects {
  /**
   * Evaluates the expression of a gate for each object that it selects. Throws a `PortError` of kind `refused` if the
   * gate is not valid or too costly, the resource is unknown, or a permission is missing.
   */
  test(gate: ObjectGate, signal: Deadline): Promise<TestedObject[]>
}
