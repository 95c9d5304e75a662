import type { PodRecord } from './pods.ts'
import type { WorkloadId } from './workload-state.ts'

/** A Deployment, StatefulSet, CronJob or unfinished Job. */
export interface PodTemplate {
  readonly id: WorkloadId
  /** False if it is suspended, or scaled to 0. */
  readonly isActive: boolean
  readonly images: readonly string[]
  /** The pod that it would create next. */
  readonly pod: PodRecord
}
