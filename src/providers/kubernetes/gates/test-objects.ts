import { EvaluationError } from '@marcbachmann/cel-js'
import { currentStatus } from '../../../core/steering/current-status.ts'
import type { ObjectResult } from '../../../core/steering/object-reading.ts'
import { PortError } from '../../../ports/errors.ts'
import { oneLine } from '../client/errors.ts'
import { withLimitedCost } from './limited-cost.ts'

type Fields = Readonly<Record<string, unknown>>

const BEHIND = 'is older than its spec (observedGeneration)'
const WHY_NO_STATUS = { missing: 'has no status', stale: `has a status that ${BEHIND}` }

/** Evaluates a valid expression for one page of objects. Throws a `PortError` if it costs too much. */
export function testObjects(expression: string, objects: readonly Fields[], nowMs: number): ObjectResult[] {
  const evaluate = withLimitedCost(expression)
  const now = new Date(nowMs)
  // The conversion of the objects must not count against the time limit of the expression.
  const tests = objects.map((written): (() => ObjectResult) => {
    const current = currentStatus(written)
    if (current.kind !== 'current') return () => ({ kind: 'unknown', why: WHY_NO_STATUS[current.kind] })
    const object = mapOf({ ...written, status: current.status })
    return () => {
      try {
        const value = evaluate({ object, status: object.get('status'), now })
        if (typeof value === 'boolean') return { kind: value ? 'true' : 'false' }
        return { kind: 'unknown', why: 'makes the expression return neither true nor false' }
      } catch (error) {
        if (error instanceof PortError) throw error
        const stale = current.hasStaleCondition ? `, and has a condition that ${BEHIND}` : ''
        return { kind: 'unknown', why: `${sayError(error, expression)}${stale}` }
      }
    }
  })
  return tests.map((test) => test())
}

/** The messages of the library can contain values of the object. So this quotes only the expression. */
function sayError(error: unknown, expression: string): string {
  const { code, node } = error instanceof EvaluationError ? error : { code: '', node: undefined }
  const part = oneLine(expression.slice(node?.start, node?.end))
  return code === 'no_such_key' ? `has no field for ${part}` : `has a value that does not fit ${part}`
}

/** The library would take a field with the name `constructor` of a plain object for its type. */
function mapOf(fields: object): Map<string, unknown> {
  const entries = Object.entries(fields).filter(([name]) => name !== 'managedFields')
  return new Map(entries.map(([name, value]) => [name, asCel(value)]))
}

/** As in Kubernetes, a whole number is an `int`. The library would read it as a `double`. */
function asCel(value: unknown): unknown {
  if (typeof value === 'number') return Number.isInteger(value) ? BigInt(value) : value
  if (Array.isArray(value)) return value.map(asCel)
  return typeof value === 'object' && value !== null ? mapOf(value) : value
}
