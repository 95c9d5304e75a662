import { type ASTNode, Environment, ParseError, type ParseResult } from '@marcbachmann/cel-js'

const LONGEST_EXPRESSION = 1_000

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
    const [unbounded] = partsOf(ast).flatMap((part) => whyUnbounded(part) ?? [])
    if (unbounded !== undefined) return unbounded
    const { type = '', error } = check()
    if (error !== undefined) return sayMistake(error)
    return ['bool', 'dyn'].includes(type) ? null : `must return true or false, but returns a value of type ${type}`
  } catch (error) {
    if (!(error instanceof ParseError)) throw error
    return sayMistake(error)
  }
}

/** Returns an expression and all expressions inside it. */
export function partsOf(node: ASTNode): ASTNode[] {
  const operands: unknown[] = node.op === 'value' ? [] : [node.args].flat(3)
  return [node, ...operands.flatMap((operand) => (typeof operand === 'string' ? [] : partsOf(operand as ASTNode)))]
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
