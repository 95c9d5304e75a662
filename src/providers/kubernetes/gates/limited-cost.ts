import { createContext, Script } from 'node:vm'
import type { ASTNode, Context } from '@marcbachmann/cel-js'
import { PortError } from '../../../ports/errors.js'
import { parseExpression, partsOf } from '../../../spec/expression.js'

/** For one object. A step is an operation, an item of a list, or 16 characters of a text. */
const MOST_STEPS = 100_000
/** For one page of objects. It ends what steps do not count, such as a regular expression that backtracks. */
const LONGEST_MS = 500

const FIX = 'use fewer nested loops and simpler patterns, or select fewer objects'

type Evaluate = (...args: unknown[]) => unknown

/** Returns a function that evaluates the expression. It throws a `PortError` if that takes too many steps. */
export function withStepLimit(expression: string): (variables: Context) => unknown {
  const evaluate = parseExpression(expression)
  const tooCostly = new PortError(
    'refused',
    `its expression needs more than ${MOST_STEPS} steps for one object; ${FIX}`,
  )
  let steps = 0
  const count = (more: number): void => {
    steps += more
    if (steps > MOST_STEPS) throw tooCostly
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

/** The library has no limit for the cost. It calls `evaluate` on each node, and replaces this method at the first call. */
function countSteps(node: ASTNode, count: (steps: number) => void): void {
  let { evaluate } = node as ASTNode & { readonly evaluate: Evaluate }
  const counting: Evaluate = (...args) => {
    count(1)
    const value = evaluate.apply(node, args)
    if (Array.isArray(value)) count(value.length)
    else if (typeof value === 'string' || value instanceof Uint8Array) count(value.length / 16)
    return value
  }
  Object.defineProperty(node, 'evaluate', {
    get: () => counting,
    set: (replacement: Evaluate) => {
      evaluate = replacement
    },
  })
}

const CALL = new Script('work()')
const SCOPE = createContext()

/** Interrupts synchronous work after the time limit, and then throws a `PortError`. */
export function withTimeLimit<T>(work: () => T): T {
  SCOPE.work = work
  try {
    return CALL.runInContext(SCOPE, { timeout: LONGEST_MS })
  } catch (error) {
    if (Object(error).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error
    throw new PortError('refused', `its expression needs more than ${LONGEST_MS} ms for one page of objects; ${FIX}`)
  } finally {
    SCOPE.work = null
  }
}
