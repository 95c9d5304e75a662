import { beforeEviction } from '../../core/workloads/allowance.ts'
import { defineStep } from '../run/define-step.ts'
import { readChanged, surveyChange } from './changed-facts.ts'

/** Reads the workloads of a node again, because more pods can arrive between the choice of the node and its cordon. */
export const readWorkloads = defineStep<'readWorkloads'>(
  { does: 'read the workloads of', refusedAs: 'PreflightFailed' },
  async ({ spec, nodeName }, step) => {
    const facts = await readChanged(step, spec, { nodes: [] }, 'recent')
    const survey = await surveyChange(step, facts, { spec, open: [], inProgress: [] })
    const found = await survey.of(survey.pods.workloadsOn(nodeName))
    return { byNode: { [nodeName]: found.map(beforeEviction) }, warnings: [...survey.reader.warnings] }
  },
)
