import { type Finding, isRefusal, warning } from '../../../core/findings/finding.ts'
import { autoscaleVerdict, peaksOf } from '../../../core/strategies/replace/autoscalers.ts'
import type { CheckInput } from '../check-input.ts'

/** Checks that no autoscaler at the provider answers the spares with deletions. */
async function checkAutoscalers({ step, spec: { only }, facts }: CheckInput): Promise<Finding[]> {
  const peaks = peaksOf({ ...facts, records: facts.record.value.groups ?? {} }, only)
  const found =
    peaks.length === 0 ? undefined : await step.connections.machines.groups?.autoscalers?.(step.attempt.signal)
  if (found?.kind === 'unknown') return [warning('autoscalersUnchecked', 'machines', found.why)]
  return autoscaleVerdict(peaks, found?.autoscalers ?? [])
}

export async function autoscalerRefusals(input: CheckInput): Promise<Finding[]> {
  return input.spec.rollout ? (await checkAutoscalers(input)).filter(isRefusal) : []
}

export async function autoscalerWarnings(input: CheckInput): Promise<Finding[]> {
  return (await checkAutoscalers(input)).filter((one) => !isRefusal(one))
}
