import { failure } from '../../api/failures.js'
import { sayOperation } from '../cluster/this-cluster.js'
import type { Step } from '../run/define-step.js'

/**
 * Throws if the provider began an operation, such as an upgrade, during the drain (CKS-02). Does not wait, because this
 * operation takes other nodes down, and their pods need the drained node.
 */
export async function mustBeOnlyOperation({ connections, attempt }: Step): Promise<void> {
  const operation = await connections.machines.clusterOperation(attempt.signal)
  if (operation !== null) throw failure('PreflightFailed', sayOperation(operation))
}
