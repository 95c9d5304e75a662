import type { NodeRecord } from '../core/model.js'
import type { MachinesAccess } from '../core/spec.js'
import type { Deadline } from './deadline.js'

/** The section `machines` of a first spec. */
export interface Recognized extends MachinesAccess {
  /** What the user should check or add. Each is one line of comment in the spec. */
  readonly advice: readonly string[]
}

/** Finds the options of a provider from worker nodes. Returns null if they do not run at this provider. */
export type Recognize = (workers: readonly NodeRecord[], signal: Deadline) => Promise<Recognized | null>
