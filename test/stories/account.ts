// Reads what a user is told about a stop, also from a release whose results have fewer fields.

import type { RolloutResult } from '../../src/api/results.ts'
import { stillDown } from '../../src/core/outages/application-lines.ts'
import { nextSteps } from '../../src/core/remedies/again.ts'
import { stopOf } from '../../src/core/remedies/stop.ts'
import type { Account } from './story.ts'

/** The parts in which the versions differ. */
interface AnyStop {
  readonly down?: readonly string[] | null
  readonly harm?: readonly string[]
  readonly state?: readonly string[]
}

export function accountOf(result: RolloutResult | undefined): Account | undefined {
  if (result?.outcome !== 'failed' && result?.outcome !== 'cancelled') return undefined
  const stop = stopOf({ ...result, remedies: nextSteps(result) })
  const { down = downInWords(result, stop) }: AnyStop = stop
  const nodes = result.account?.soFar ?? nodesInWords(result)
  const { others, downBefore = others === 'downBefore' ? 'unnamed' : [] } = result.applications ?? {}
  return {
    nodes,
    down: down?.map(nameIn) ?? null,
    downBefore: downBefore === 'unnamed' ? downBefore : downBefore.map(nameIn),
    isUnchecked: result.applications === undefined || stop.now?.includes('could not check'),
    advice: stop.remedies[0],
  }
}

function nameIn(id: string): string {
  return id.slice(id.lastIndexOf('/') + 1)
}

/** Version 0.11.0 names the nodes that are done, and those with a failure. After a cancel, it adds earlier rollouts. */
function nodesInWords({ outcome, done, changedNodes = [], account }: RolloutResult): Account['nodes'] {
  const names = [...new Set([...done.names, ...changedNodes.map(({ name }) => name)])]
  const withEarlier = outcome === 'cancelled' ? (account?.changed ?? 0) : 0
  return { changed: { count: Math.max(names.length, done.count, withEarlier), names } }
}

/** In version 0.11.0, an account of harm that names no outage also says that there is none. */
function downInWords({ outcome, applications }: RolloutResult, { harm = [], state = [] }: AnyStop): string[] | null {
  const saysNone = outcome === 'failed' && state.includes('This rollout has left no application down')
  return applications && (harm.length > 0 || saysNone) ? stillDown(applications) : null
}
