import type { ASTNode, Context } from '@marcbachmann/cel-js'
import { RE2JS } from 're2js'
import { PortError } from '../../../ports/errors.ts'
import { parseExpression, partsOf, patternOf } from '../../../spec/expression.ts'

/** For one object. Steps also bound the memory, and the time of each single operation. */
const MOST_STEPS = 100_000
/** For one page of objects. */
const LONGEST_MS = 500

/** These operations return a part of an existing value, and build nothing. */
const READS: readonly string[] = ['id', '.', '.?', '[]', '[?]']

type Count = (steps: number) => void
type Evaluate = (evaluator: { run(node: ASTNode, scope: unknown): unknown }, node: ASTNode, scope: unknown) => unknown

/** Returns a function that evaluates the expression for the objects of one page. It throws a `PortError` at a limit. */
export function withLimitedCost(expression: string): (variables: Context) => unknown {
  const evaluate = parseExpression(expression)
  const tooManySteps = tooCostly(`${MOST_STEPS} steps for one object`)
  const tooSlow = tooCostly(`${LONGEST_MS} ms for one page of objects`)
  let steps = 0
  let isOver: (() => boolean) | undefined
  const count: Count = (more) => {
    steps += more
    isOver ??= startClock()
    if (steps > MOST_STEPS) throw tooManySteps
    if (isOver()) throw tooSlow
  }
  for (const part of partsOf(evaluate.ast)) countSteps(part, count)
  return (variables) => {
    steps = 0
    try {
      return evaluate(variables)
    } finally {
      // CEL ignores an error in `a || b` if `b` is true.
      count(0)
    }
  }
}

/** A throttled worker must not refuse a cheap expression, so only CPU time counts. The other clock is faster to read. */
function startClock(): () => boolean {
  const [endMs, before] = [performance.now() + LONGEST_MS, process.cpuUsage()]
  return () => {
    if (performance.now() < endMs) return false
    const { user, system } = process.cpuUsage(before)
    return (user + system) / 1000 > LONGEST_MS
  }
}

function tooCostly(limit: string): PortError {
  return new PortError('refused', `its expression needs more than ${limit}; use fewer nested loops and shorter values`)
}

/** The library has no limit for the cost. It calls `evaluate` on each node, and replaces this method at the first call. */
function countSteps(node: ASTNode, count: Count): void {
  let evaluate = linearMatch(node, count) ?? (node as ASTNode & { readonly evaluate: Evaluate }).evaluate
  const counting: Evaluate = (...args) => {
    count(0)
    const value = evaluate.apply(node, args)
    countValue(value, count, !READS.includes(node.op))
    return value
  }
  Object.defineProperty(node, 'evaluate', {
    get: () => counting,
    set: (replacement: Evaluate) => {
      evaluate = replacement
    },
  })
}

/** A new value counts with all its parts, because a list can contain another list twice, and so on. */
function countValue(value: unknown, count: Count, isNew: boolean): void {
  // The time to search for one text in another is the product of their lengths.
  if (typeof value === 'string' || value instanceof Uint8Array) count(1 + (value.length / 100) ** 2)
  else count(1)
  if (isNew) for (const part of partsOfValue(value)) countValue(part, count, true)
}

function partsOfValue(value: unknown): Iterable<unknown> {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return []
  if (value instanceof Map || Array.isArray(value)) return value.values()
  // An optional value hides its content.
  return 'orValue' in value && typeof value.orValue === 'function' ? [value.orValue(null)] : Object.values(value)
}

/** The library uses the regular expressions of JavaScript. They can backtrack for years, and no limit interrupts them. */
function linearMatch(node: ASTNode, count: Count): Evaluate | null {
  const written = patternOf(node)
  if (written === null || node.op !== 'rcall') return null
  const pattern = RE2JS.compile(written)
  return (evaluator, _, scope) => {
    const text = evaluator.run(node.args[1], scope)
    if (typeof text !== 'string') throw new TypeError('matches needs a text')
    count((text.length * pattern.programSize()) / 100)
    return pattern.matcher(text).find()
  }
}
