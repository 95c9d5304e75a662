import type { ArmCall } from './arm-calls.ts'
import type { ArmFaultEffect } from './arm-faults.ts'

/** A request that changes a resource. */
export interface ArmWrite {
  readonly call: ArmCall
  readonly body: unknown
  readonly ifMatch: string | null
  /** Number of this request in the request log. */
  readonly request: number
  /** URL of the ARM simulator as the client sees it: `https://host:port`. */
  readonly origin: string
  readonly fault: ArmFaultEffect | null
}
