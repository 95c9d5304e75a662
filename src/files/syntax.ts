import type { CST, Document, DocumentOptions, ErrorCode, ParsedNode, SchemaOptions } from 'yaml'
import { Composer, isScalar, Lexer, LineCounter, Parser } from 'yaml'
import { FileError, mistakeAt } from './file-error.ts'

export const MOST_DEPTH = 50
export const MOST_VALUES = 100_000

type Advice = readonly [why: string, fix: string]

const INDENTATION: Advice = [
  'the indentation is wrong, or a colon is misplaced',
  'align the fields here and in the next line, and put quotes around a value that contains ": "',
]

/** The messages of the parser can quote the file, and they use the terms of the YAML specification. */
const ADVICE: Partial<Record<ErrorCode, Advice>> = {
  BAD_DQ_ESCAPE: ['a backslash in double quotes is not a valid escape', 'write two backslashes'],
  BAD_INDENT: ['the indentation is wrong, or a bracket is not closed', 'check this line and the lines around it'],
  BAD_SCALAR_START: ['a value starts with a reserved character', 'put quotes around the value'],
  BLOCK_AS_IMPLICIT_KEY: INDENTATION,
  MISSING_CHAR: ['a quote, bracket, comma, colon or dash is missing', 'check this line and the lines above it'],
  MULTILINE_IMPLICIT_KEY: INDENTATION,
  TAB_AS_INDENT: ['the line is indented with a tab', 'indent with spaces'],
  TAG_RESOLVE_FAILED: ['a value starts with an unknown tag', 'remove the tag, or put quotes around the value'],
}
const BARE_WORD_IN_JSON: Advice = ['a text has no quotes, or a value is missing', 'use double quotes, and no comments']
const OTHER: Advice = ['a character is not expected here', 'check the indentation, the commas and the quotes']

export interface Syntax {
  readonly file: string
  /** Null if the file has only comments. */
  readonly root: ParsedNode | null
  lineOf(node: ParsedNode): number
}

/** Parses the only document of a YAML or JSON file. JSON uses the same parser, which knows lines and repeated keys. */
export function parseSyntax(text: string, file: string): Syntax {
  const lines = new LineCounter()
  const lineOf = (node: ParsedNode): number => lines.linePos(node.range[0]).line
  const schema = /\.json$/i.test(file) ? 'json' : 'core'
  let root: ParsedNode | null = null
  for (const { contents } of documentsIn(text, file, lines, { schema, resolveKnownTags: false })) {
    if (contents === null || (isScalar(contents) && contents.value === null)) continue
    if (root !== null) {
      throw mistakeAt(file, lineOf(contents), 'a second document begins', 'remove the line ---, or use two files')
    }
    root = contents
  }
  return { file, root, lineOf }
}

/** Throws a `FileError` at the first document with a mistake. Its message quotes nothing from the file. */
export function* documentsIn(
  text: string,
  file: string,
  lines: LineCounter,
  options: DocumentOptions & SchemaOptions,
): Generator<Document.Parsed> {
  const isJson = options.schema === 'json'
  // The parser's own search for repeated keys takes quadratic time.
  const composer = new Composer({ ...options, uniqueKeys: false })
  for (const document of composer.compose(tokensOf(text, file, lines), true, text.length)) {
    const error = document.errors[0] ?? document.warnings.find(({ code }) => code === 'TAG_RESOLVE_FAILED')
    if (error !== undefined) {
      const { line } = lines.linePos(error.pos[0])
      const [why, fix] = adviceFor(error.code, text.slice(lines.lineStarts[line - 1], lines.lineStarts[line]), isJson)
      throw new FileError(
        'invalid',
        `${file} is not valid ${isJson ? 'JSON' : 'YAML or JSON'}: line ${line}: ${why}`,
        fix,
      )
    }
    yield document
  }
}

function adviceFor(code: ErrorCode, line: string, isJson: boolean): Advice {
  if (/^\s*```/.test(line)) return ['the line is a code fence of Markdown', 'remove both fences']
  if (/^\s*\/[/*]/.test(line)) return ['comments with a slash are not allowed', 'remove the comment']
  if (line.includes('\u00A0')) return ['the line has a no-break space', 'replace it with a normal space']
  return isJson && code === 'TAG_RESOLVE_FAILED' ? BARE_WORD_IN_JSON : (ADVICE[code] ?? OTHER)
}

export function tooDeep(file: string, line: number): FileError {
  const fix = 'check the brackets, and that no alias refers to its own section'
  return mistakeAt(file, line, `the file has more than ${MOST_DEPTH} levels`, fix)
}

export function tooLarge(file: string, line: number): FileError {
  const what = 'the file has more than 100,000 values or 1 MiB, including the copies that aliases make'
  return mistakeAt(file, line, what, 'check that it is the right file')
}

/** Stops early, because deep nesting exhausts the stack, and the parser is slow to collect many errors. */
function* tokensOf(text: string, file: string, lines: LineCounter): Generator<CST.Token> {
  const parser = new Parser(lines.addNewLine)
  let separators = 0
  lines.addNewLine(0)
  for (const lexeme of new Lexer().lex(text)) {
    for (const token of parser.next(lexeme)) {
      yield token
      if (token.type === 'error') return
    }
    if (/^[-:,?]$/.test(lexeme) && ++separators > MOST_VALUES) throw tooLarge(file, lines.lineStarts.length)
    if (parser.stack.length > 2 * MOST_DEPTH) throw tooDeep(file, lines.lineStarts.length)
  }
  yield* parser.end()
}
