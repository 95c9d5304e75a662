/** A sign that the change may not be why a workload fails. */
export interface OtherCause {
  readonly workload: string
  readonly cause: 'newTemplate' | 'restarted' | 'failsElsewhere'
}
