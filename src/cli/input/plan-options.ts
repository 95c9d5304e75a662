import { Option } from 'commander'
import type { PlanReport } from '../../api/activities.ts'
import { UNKNOWN_GROUP } from '../../core/hosts/inventory.ts'
import { FAILED_CHECK_OFF } from '../../core/safety/silenced-checks.ts'
import { EXIT, type ExitCode } from '../output/exit-codes.ts'

/** The options of each command that shows a plan. */
export interface PlanViewOptions {
  readonly verbose?: true
  readonly strict?: true
}

export const verboseOption = (): Option => new Option('--verbose', 'Show the whole plan, with its notes and nodes')

export const strictOption = (): Option =>
  new Option(
    '--strict',
    'Exit with 7 if the plan expects a failure, finds a failed check turned off, or leaves out a node because of its Ansible group',
  )

export function exitCodeOfPlan(
  { refusals, predictedFailures, findings }: PlanReport,
  { strict }: PlanViewOptions,
): ExitCode {
  if (refusals.length > 0) return EXIT.refused
  const hasFault =
    predictedFailures.length > 0 || findings.some(({ code }) => code === UNKNOWN_GROUP || code === FAILED_CHECK_OFF)
  return strict && hasFault ? EXIT.predictedFailure : EXIT.done
}
