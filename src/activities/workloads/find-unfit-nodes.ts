import { timingOf } from '../../core/workloads/pod-health.ts'
import { workloadPolicy } from '../../core/workloads/workload.ts'
import { defineStep } from '../run/define-step.ts'
import { readChanged, surveyChange } from './changed-facts.ts'
import { unfitNodes } from './unfit-nodes.ts'

/** Finds the changed nodes that have blocked a drain, because the successors of its pods cannot start there. */
export const findUnfitNodes = defineStep<'findUnfitNodes'>(
  { does: ({ changed }) => `check the ${changed} nodes of`, refusedAs: 'WorkloadsUnhealthy' },
  async ({ spec, workloads, changes }, step) => {
    const facts = await readChanged(step, spec, changes, 'recent')
    const timeoutSeconds = Math.min(spec.drain.timeoutSeconds, workloadPolicy(spec).timeoutSeconds)
    const view = { spec, open: workloads, inProgress: [], timing: timingOf({ timeoutSeconds }) }
    const survey = await surveyChange(step, facts, view)
    return unfitNodes(await survey.of(workloads.map(({ id }) => id)), facts.changed, survey)
  },
)
