import type { RolloutRequest } from '../../../src/spec/schema.ts'
import type { RolloutBed, RolloutEnd } from '../rollout/rollout-bed.ts'

interface OpenChange {
  readonly pool: string
  readonly failure?: { readonly id: string; readonly type: string; readonly message: string }
}

/** Returns the outcome of a rollout, such as `done`, or its failure type. */
export function outcomeOf(end: RolloutEnd): string {
  if (end.kind === 'canceled') return end.kind
  return end.kind === 'failed' ? end.type : end.result.outcome
}

export function sayEnd(end: RolloutEnd): string {
  return end.kind === 'completed'
    ? [outcomeOf(end), ...end.result.warnings].join('; ')
    : `${outcomeOf(end)}: ${end.message}`
}

/** Returns the open changes of a result, a status or a plan. */
export function openChangesOf(report: object | undefined): readonly OpenChange[] {
  return (report as { openChanges?: OpenChange[] } | undefined)?.openChanges ?? []
}

export function leftOpenBy(end: RolloutEnd): readonly OpenChange[] {
  return end.kind === 'canceled' ? [] : openChangesOf(end.result)
}

/** Runs a rollout whose timers take no real time. */
export async function rollSkipping(bed: RolloutBed, spec: RolloutRequest): Promise<RolloutEnd> {
  return bed.endOf(await bed.startType('clusterRollout', spec, undefined, bed.skipping))
}

/** Runs the same spec several times, as a CI job does, and returns the outcomes. */
export async function rollRepeatedly(bed: RolloutBed, spec: RolloutRequest, times: number): Promise<string[]> {
  const outcomes: string[] = []
  while (outcomes.length < times) outcomes.push(outcomeOf(await bed.endOf(await bed.start(spec))))
  return outcomes
}
