/** `JSON.parse` cannot tell 1.0 from 1, and rounds large integers. So such a number becomes `{ [AS_WRITTEN]: text }`. */
const AS_WRITTEN = '\0number'
const TEXT_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"?|(-?\d[\d.eE+-]*)/g

type ReadNumber = (written: string) => unknown

export function looksLikeJson(text: string): boolean {
  return /^\s*\{/.test(text)
}

/** Reads a JSON object much faster than the parser of YAML. Integers become `bigint`. Returns null for other texts. */
export function parseJson(text: string, readNumber: ReadNumber): unknown {
  if (!looksLikeJson(text)) return null
  let marked = ''
  let end = 0
  for (const { 1: number, index } of text.matchAll(TEXT_OR_NUMBER)) {
    if (number === undefined || /^-?\d{1,15}$/.test(number)) continue
    marked += text.slice(end, index) + JSON.stringify({ [AS_WRITTEN]: number })
    end = index + number.length
  }
  try {
    return withNumbers(JSON.parse(marked + text.slice(end)), readNumber)
  } catch (error) {
    if (error instanceof SyntaxError) return null
    throw error
  }
}

function withNumbers(value: unknown, readNumber: ReadNumber): unknown {
  if (typeof value === 'number') return BigInt(value)
  if (typeof value !== 'object' || value === null) return value
  const fields = value as Record<string, unknown>
  if (AS_WRITTEN in fields) return readNumber(String(fields[AS_WRITTEN]))
  for (const key of Object.keys(fields)) fields[key] = withNumbers(fields[key], readNumber)
  return fields
}
