import { capabilityOf } from '../../ports/machines.js'
import { whyNotStopped } from '../machine/take-down.js'
import { defineStep } from '../run/define-step.js'
import { INSTALL_RULES, installAll } from '../strategies/services/install-services.js'

/** Confirms each service as soon as it is healthy. Rollouts of older noderoll versions use this. */
export const updateServices = defineStep<'updateServices', 'needsLease'>(INSTALL_RULES, async (input, step) => {
  const confirm = (): Promise<void> =>
    capabilityOf(step.connections.machines, 'services').confirm(input.node.machineId, input.token, step.attempt.signal)
  // An earlier attempt may have ended between a health check and its confirmation.
  if (!step.attempt.isFirst) await confirm()
  return installAll(input, step, { afterEach: confirm }).catch(whyNotStopped)
})
