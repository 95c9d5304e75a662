import type { Connections } from '../../ports/connections.ts'
import type { Attempt } from './attempt.ts'
import type { Step } from './define-step.ts'

/** The part of a step that reads Kubernetes. `noderoll check` has only this, and no Temporal. */
export interface Reading extends Pick<Step, 'spec'> {
  readonly connections: Pick<Connections, 'cluster'>
  readonly attempt: Pick<Attempt, 'signal'>
}
