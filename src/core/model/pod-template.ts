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
  /**
   * How noderoll knows what admission adds to that pod. `shown`: all pods of the workload come from this template, or
   * it names its node. `assumed`: `pod` has only what its RuntimeClass adds.
   * `unknown`: noderoll may not read that class.
   */
  readonly admission: 'shown' | 'dryRun' | 'assumed' | 'unknown'
}
