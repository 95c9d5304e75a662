import { reattachAll } from '../drain/reattach-pods.js'
import { avoidOnlyFor } from '../node/avoid-nodes.js'
import { defineStep } from '../run/define-step.js'

/** Ends the trial that a retry of 0.10.0 has planned or begun. The usual checks then judge its pod. */
export const tryWorkloads = defineStep<'tryWorkloads', 'needsLease'>(
  { does: 'try the failed workloads of', refusedAs: 'WorkloadsUnhealthy' },
  async (_, step) => {
    const [{ cluster, records }, { signal }] = [step.connections, step.attempt]
    await step.mustHoldLease()
    const warnings = await reattachAll(step)
    await avoidOnlyFor(step, (await records.read(signal)).value.changes ?? [], await cluster.nodes(signal))
    return { kind: 'passed', ids: [], warnings }
  },
)
