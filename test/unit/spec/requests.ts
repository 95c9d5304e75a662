import type { Problem } from '../../../src/core/model/problem.ts'
import type { RolloutSpec } from '../../../src/core/model/spec.ts'
import { parseRollout } from '../../../src/spec/parse.ts'
import type { Parsed } from '../../../src/spec/read.ts'
import { sayProblems } from '../../../src/spec/say-problems.ts'

export type Request = Record<string, unknown>

/** Returns a valid request. `overrides` replace its fields. */
export function request(overrides: Request = {}): Request {
  return {
    cluster: 'prod-eu',
    kubernetes: { context: 'prod-eu' },
    machines: { provider: 'simulated' },
    pools: { worker: { offering: 'large' } },
    ...overrides,
  }
}

export const ETCD = { provider: 'simulated' }
export const ofWorker = (pool: Request, more: Request = {}) => request({ pools: { worker: pool }, ...more })
export const ofGpu = (pool: Request, more: Request = {}) =>
  request({ pools: { gpu: { type: 'worker', select: { labels: { pool: 'gpu' } }, ...pool } }, ...more })

export function problemsOf<T>(parsed: Parsed<T>): readonly Problem[] {
  return parsed.ok ? [] : parsed.problems
}

export function accepted<T>(parsed: Parsed<T>): T {
  if (!parsed.ok) throw new Error(sayProblems(parsed.problems))
  return parsed.value
}

export function specOf(given: Request): RolloutSpec {
  return accepted(parseRollout(given))
}

export function wrongIn(given: unknown): string[] {
  return problemsOf(parseRollout(given)).map((problem) => problem.where)
}
