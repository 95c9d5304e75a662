import { type ASTNode, Environment, EvaluationError, ParseError, type ParseResult } from '@marcbachmann/cel-js'
import { RE2JS, RE2JSException } from 're2js'

const LONGEST_EXPRESSION = 1_000
/** The length of a pattern, multiplied by each count such as `{3}`. */
const LARGEST_PATTERN = 1_000

/** The functions that convert a text, and what each accepts. */
const CONVERSIONS: ReadonlyMap<string, string> = new Map([
  ['duration', 'a number with h, m, s or ms, such as "24h" for a day'],
  ['timestamp', 'a time such as "2027-03-01T12:00:00Z"'],
  ['int', 'a whole number'],
  ['uint', 'a whole number without a sign'],
  ['double', 'a number'],
  ['bool', 'true or false'],
])

const LANGUAGE = new Environment({
  enableOptionalTypes: true,
  homogeneousAggregateLiterals: false,
  limits: { maxAstNodes: 300, maxDepth: 30 },
})
  .registerVariable('object', 'dyn')
  .registerVariable('status', 'dyn')
  .registerVariable('now', 'google.protobuf.Timestamp')

/** Parses the CEL expression of a gate. Call it only if `whyNotExpression` has no objection. */
export function parseExpression(text: string): ParseResult {
  return LANGUAGE.parse(text)
}

/** Returns why the text is not a valid `expect` of a gate, or null. */
export function whyNotExpression(text: string): string | null {
  if (text.length > LONGEST_EXPRESSION) return `must have at most ${LONGEST_EXPRESSION} characters; use several gates`
  try {
    const { ast, check } = parseExpression(text)
    for (const part of partsOf(ast)) {
      const why = whyUnbounded(part) ?? whyNotPattern(part) ?? whyNotConstant(part)
      if (why !== null) return why
    }
    const { type = '', error } = check()
    if (error !== undefined) return sayMistake(error)
    return ['bool', 'dyn'].includes(type) ? null : `must return true or false, but returns a value of type ${type}`
  } catch (error) {
    if (error instanceof RE2JSException) return `has a pattern that is not valid RE2: ${error.message}`
    if (!(error instanceof ParseError)) throw error
    return sayMistake(error)
  }
}

/** Returns an expression and all expressions inside it. */
export function partsOf(node: ASTNode): ASTNode[] {
  const operands: unknown[] = node.op === 'value' ? [] : [node.args].flat(3)
  return [node, ...operands.flatMap((operand) => (typeof operand === 'string' ? [] : partsOf(operand as ASTNode)))]
}

/** Returns the pattern if the node is a call of `matches` with a constant. */
export function patternOf(node: ASTNode): string | null {
  const argument = node.op === 'rcall' && node.args[0] === 'matches' ? node.args[2][0] : undefined
  return argument?.op === 'value' && typeof argument.args === 'string' ? argument.args : null
}

/** Repetitions and ranges of Unicode are short to write, but take up to half a second to compile. */
function whyNotPattern(node: ASTNode): string | null {
  if (node.op !== 'rcall' || node.args[0] !== 'matches') return null
  const pattern = patternOf(node)
  if (pattern === null) return 'must call matches with a pattern in quotes'
  if (/[^ -~]|\\[pP]|\\x\{/.test(pattern)) return 'has a pattern with Unicode characters or classes; use only ASCII'
  let size = pattern.length
  for (const [, least, most] of pattern.matchAll(/\{(\d+),?(\d*)\}/g)) size *= Math.max(1, Number(least), Number(most))
  if (size > LARGEST_PATTERN) return 'has a pattern with too many counted repetitions; use + or *'
  RE2JS.compile(pattern)
  return null
}

/** Such a call would fail for every object, so the gate would never open. */
function whyNotConstant(node: ASTNode): string | null {
  if (node.op !== 'call') return null
  const [name, [argument]] = node.args
  if (!CONVERSIONS.has(name) || argument?.op !== 'value' || typeof argument.args !== 'string') return null
  try {
    LANGUAGE.evaluate(`${name}(status)`, { status: argument.args })
    return null
  } catch (error) {
    if (!(error instanceof EvaluationError)) throw error
    return `has ${name}(${JSON.stringify(argument.args)}), which is not valid in CEL; write ${CONVERSIONS.get(name)}`
  }
}

/** These two can use all memory in a single step, before the limit of the cost stops them. */
function whyUnbounded(node: ASTNode): string | null {
  if (node.op === 'rcall' && node.args[0] === 'join') return 'must not use join; test the items with all or exists'
  const hasComputedKey = node.op === 'map' && node.args.some(([key]) => key.op !== 'value')
  return hasComputedKey ? 'has a map whose key is not a constant; write each key in quotes' : null
}

function sayMistake({ code, summary, range }: Pick<ParseError, 'code' | 'summary' | 'range'>): string {
  const where = range === undefined ? '' : ` at character ${range.start + 1}`
  const fix = code === 'unknown_variable' ? '; the variables are object, status and now, and a text needs quotes' : ''
  return `is not valid CEL${where}: ${summary}${fix}`
}
