import { defineStep } from '../run/define-step.js'
import { WorkloadReader } from './workload-reader.js'

/** Reads the workloads of a node again, because more pods can arrive between the choice of the node and its cordon. */
export const readWorkloads = defineStep<'readWorkloads'>(
  { does: 'read the workloads of', refusedAs: 'PreflightFailed' },
  async ({ spec, nodeName }, step) => {
    const reader = new WorkloadReader(step, spec)
    const found = await reader.workloadsOn(nodeName)
    return { byNode: { [nodeName]: found.map(({ now }) => now) }, warnings: [...reader.warnings] }
  },
)
