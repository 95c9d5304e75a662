import type { Healthy, VerifyJob } from '../../api/verify-activities.js'
import type { Control } from '../control.js'

/** The marks of a node end with its uncordon. So the open change keeps its offer for the soaks and the last check. */
export function noteOffer({ changeLog }: Control, { node: { pool, machineId } }: VerifyJob, { offer }: Healthy): void {
  if (offer !== undefined) changeLog.add({ kind: 'verified', pool, machineId, offer })
}
