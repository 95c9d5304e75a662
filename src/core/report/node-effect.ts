import type { Baseline } from '../model/batch.ts'
import { rowOf } from '../monitoring/steps.ts'
import type { Effect } from '../tasks/effect.ts'
import type { RecordedStep } from './report.ts'

/** The fields of the answers of steps that describe a node. */
export interface Answer {
  readonly kind?: string
  readonly baseline?: Baseline
  readonly node?: { readonly bootId: string | null } | null
  readonly kernel?: string
  readonly staysCordoned?: string
  readonly effect?: Effect
}

export interface AnsweredStep extends RecordedStep {
  readonly answer: Answer
}

/** A host's own record covers all attempts at a task, so it replaces what the Node has reported. */
export function effectOf(steps: readonly AnsweredStep[]): Effect {
  const outOfService = timesOutOfService(steps)
  const effect: Effect = {}
  let first: Baseline | undefined
  let from: string | null = null
  let hasRebooted = false
  for (const { activity, answer } of steps) {
    first ??= answer.baseline
    from = effect.kernel?.from ?? from ?? first?.kernel ?? null
    hasRebooted ||= effect.rebooted === true
    // Nothing that was read before a reboot says how it has ended.
    if (activity === 'rebootHost') Object.assign(effect, { kernel: undefined, rebooted: undefined })
    if (answer.kernel) Object.assign(effect, { kernel: { from, to: answer.kernel } })
    if (answer.node?.bootId && first?.bootId)
      Object.assign(effect, { rebooted: hasRebooted || answer.node.bootId !== first.bootId })
    Object.assign(effect, answer.effect)
  }
  const known = Object.entries(effect).filter(([, value]) => value !== undefined)
  return { ...Object.fromEntries(known), ...(outOfService.length > 0 && { outOfService }) }
}

function timesOutOfService(steps: readonly AnsweredStep[]): NonNullable<Effect['outOfService']> {
  const times: { start: string; end: string | null }[] = []
  let wasCordoned = false
  for (const step of steps) {
    const open = times.find(({ end }) => end === null)
    const { kind, baseline } = step.answer
    wasCordoned = baseline?.foundMarked ?? wasCordoned
    if (open !== undefined && returnsToService(step, wasCordoned)) open.end = step.end
    if (open === undefined && kind === 'cordoned')
      times.push({ start: (baseline?.foundMarked && baseline.outSince) || step.start, end: null })
  }
  return times
}

function returnsToService({ activity, outcome, nodes, answer }: AnsweredStep, wasCordoned: boolean): boolean {
  const { kind, staysCordoned } = answer
  if (outcome !== 'done') return false
  switch (rowOf(activity)?.name) {
    case 'uncordon':
      return kind === 'done' && staysCordoned === undefined
    case 'undo cordon':
      return kind === 'restored' && !wasCordoned
    case 'delete machine':
      return kind === 'stopped' || kind === 'alreadyDone'
    default:
      return activity === 'verifyHealth' && nodes[0]?.node === null
  }
}
