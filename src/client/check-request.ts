import type { RolloutSpec } from '../core/model/spec.ts'
import { type Document, withLines } from '../files/read-document.ts'
import { type AcceptRequest, parseAcceptance } from '../spec/acceptance.ts'
import { withOnlyNodes } from '../spec/drain-nodes.ts'
import { parseNewRollout } from '../spec/new-rollout.ts'
import { parseRollout, parseTarget } from '../spec/parse.ts'
import type { Parsed } from '../spec/read.ts'
import { sayProblems } from '../spec/say-problems.ts'
import type { DrainRequest, RolloutRequest } from '../spec/schema.ts'
import { parseUncordon } from '../spec/uncordon.ts'
import { NoderollError } from './noderoll-error.ts'

export { withOnlyNodes }

/** If the request has mistakes, throws an `invalidSpec` error that lists them. The worker checks the request again. */
export function checkRollout(request: unknown, source?: Document): RolloutSpec {
  return valid(parseRollout(request), source)
}

export function checkNewRollout(request: unknown): RolloutSpec {
  return valid(parseNewRollout(request), undefined)
}

export function checkUncordon(request: unknown, source?: Document): RolloutSpec {
  return valid(parseUncordon(request), source)
}

/** The fields of a spec that define how noderoll reaches a cluster. */
export type TargetRequest = Pick<RolloutRequest, 'cluster' | 'kubernetes' | 'machines' | 'etcd'>

/** Checks and returns only the fields that `clusterStatus` and `releaseCluster` need. Also accepts a complete spec. */
export function checkTarget(request: TargetRequest | DrainRequest, source?: Document): TargetRequest {
  const { cluster, kubernetes, machines, etcd } = withOnlyNodes(request) as TargetRequest
  const target = { cluster, kubernetes, machines, ...(etcd === undefined ? {} : { etcd }) }
  valid(parseTarget(target), source)
  return target
}

/** Returns the request with only those fields of its spec that reach the cluster. */
export function checkAcceptance(request: AcceptRequest): AcceptRequest {
  const parsed = parseAcceptance(request)
  if (parsed.ok) return { ...parsed.value, spec: checkTarget(request.spec) }
  const { problems } = parsed
  throw new NoderollError('usage', `nothing was accepted: ${sayProblems(problems)}`, { problems })
}

function valid<T>(checked: Parsed<T>, source: Document | undefined): T {
  const parsed = source === undefined ? checked : withLines(checked, source)
  if (parsed.ok) return parsed.value
  const { problems } = parsed
  const count = problems.length === 1 ? '1 mistake' : `${problems.length} mistakes`
  const message = `nothing was changed, because the spec has ${count}: ${sayProblems(problems)}`
  throw new NoderollError('invalidSpec', message, { problems, type: 'InvalidSpec' })
}
