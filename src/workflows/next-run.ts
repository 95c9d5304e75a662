import { allHandlersFinished, condition, continueAsNew, setCurrentDetails, workflowInfo } from '@temporalio/workflow'
import type { RolloutSpec } from '../core/model/spec.js'
import { START_STATE } from '../core/model/steering-state.js'
import type { Disturbed } from '../core/model/workload-state.js'
import { EMPTY_LEDGER } from '../core/workloads/ledger.js'
import { type Carried, carriedOf, type RolloutState } from './state/rollout-state.js'

const VERSION = 3

interface Continued {
  readonly spec: RolloutSpec
  readonly state: Carried
  /** Only if a release has begun the rollout, which then has no open change yet. */
  readonly handedOver?: HandedOver
}

/** What a release has changed and disturbed. */
export interface HandedOver {
  readonly nodes: readonly string[]
  readonly workloads: readonly Disturbed[]
}

/** The input of a run after continue-as-new. The first two releases wrote the state and the spec without a version. */
export type NextRun =
  | { readonly version: number; readonly spec: string; readonly rollout: Continued }
  | (Carried & { readonly version?: undefined; readonly spec: RolloutSpec })

/** Continues the rollout in a new run with an empty history. No node may be in progress. */
export async function continueInNewRun(spec: RolloutSpec, state: RolloutState): Promise<never> {
  await condition(() => allHandlersFinished() && state.display.monitor.isIdle)
  setCurrentDetails('The rollout continues in a newer run. Open that run to see its progress.')
  // Released workers ignore `version`, and would roll without the newer checks. They cannot read a text as `spec`, so
  // they fail the workflow task before any activity, and Temporal gives the task to another worker.
  const next = { version: VERSION, spec: 'needs a newer noderoll worker', rollout: { spec, state: carriedOf(state) } }
  return continueAsNew(null, next satisfies NextRun)
}

/** The only code that knows the state of older versions. */
export function readNextRun(next: NextRun): Continued {
  if (next.version === VERSION) return next.rollout
  if (next.version === 2) return migrated(next.rollout)
  if (next.version !== undefined)
    throw new Error(`this worker cannot continue a rollout with state version ${next.version}; upgrade the worker`)
  const { spec, ...state } = next
  return migrated({ spec, state })
}

/** The fields of the release d6cf829c that the open change has replaced. */
interface ReleasedState {
  readonly ledger?: { readonly recovered?: readonly Disturbed[] }
  readonly steering?: { readonly unsoaked?: string | null }
}

function migrated({ spec, state }: { readonly spec: RolloutSpec; readonly state: Carried & ReleasedState }): Continued {
  const { plan = null, ledger: { open, changes, tokens, pools } = EMPTY_LEDGER } = state
  const { unsoaked, ...steering } = { ...START_STATE, ...state.steering }
  const positions = Object.entries(steering.pools).map(
    ([pool, position]) => [pool, { ...position, soaked: pool === unsoaked ? 0 : position.done }] as const,
  )
  const hasChanged = Object.keys(steering.measuredSeconds).length > 0
  return {
    spec,
    state: {
      ...state,
      plan: plan && { ...plan, warnings: plan.warnings ?? [] },
      ledger: { open, changes: { nodes: changes.nodes }, tokens, pools },
      steering: { ...steering, pools: Object.fromEntries(positions), hasChanged },
    },
    handedOver: { nodes: changes.nodes.map(([name]) => name), workloads: state.ledger?.recovered ?? [] },
  }
}

/** Temporal logs a warning if a workflow history has more than 10,240 events. */
const LONG_HISTORY = 10_000
/**
 * History length at which Temporal usually suggests continue-as-new. noderoll waits longer, because each
 * continue-as-new costs time: all nodes in progress must be finished first.
 */
const USUAL_SUGGESTION = 4_096
/** Temporal logs a warning if a workflow history has more than 10 MB. */
const LARGE_HISTORY_BYTES = 8_000_000
/** The number of events that one node in progress usually still adds to the workflow history. */
const EVENTS_PER_NODE = 90

export function isHistoryLong(nodesInProgress: number): boolean {
  const { continueAsNewSuggested, historyLength, historySize } = workflowInfo()
  // An earlier suggestion means that the server has lower limits.
  if (continueAsNewSuggested && historyLength < USUAL_SUGGESTION) return true
  return historySize >= LARGE_HISTORY_BYTES || historyLength + EVENTS_PER_NODE * nodesInProgress >= LONG_HISTORY
}
