import { stripVTControlCharacters } from 'node:util'
import Table from 'cli-table3'

/** Joins blocks of lines, with a blank line between two blocks. Skips `false` lines and empty blocks. */
export function paragraphs(...blocks: readonly (readonly (string | false)[])[]): string[] {
  return blocks
    .map((block) => block.filter((line) => line !== false))
    .filter((block) => block.length > 0)
    .flatMap((block, index) => (index === 0 ? block : ['', ...block]))
}

/** Minimum width of a table's last column. If less space is left, the text of this column is printed below each row. */
const NARROWEST_LAST = 28
const GAP = 2

/** Formats rows as a table with a header. If the last column is too wide, wraps its text or prints it below the row. */
export function table(rows: readonly (readonly string[])[], width = Number.POSITIVE_INFINITY): string[] {
  if (rows.length < 2) return []
  const complete = draw(rows)
  if (longest(complete) <= width) return complete
  const others = draw(rows.map((row) => row.slice(0, -1)))
  const room = width - longest(others) - GAP
  const [head = []] = rows
  if (room >= NARROWEST_LAST) return draw(rows, [...head.slice(0, -1).map(() => null), room])
  return rows.flatMap((row, index) => {
    const below = index > 0 && row.at(-1) ? [`  ${head.at(-1)?.toLowerCase()}: ${row.at(-1)}`] : []
    return [others[index] ?? '', ...below]
  })
}

/** A line with only a command. A copy of it would not work with a line break. */
const COMMAND = /^ +noderoll (accept|undo|watch) /

/** Wraps each line of a text between words. A terminal would break long lines in the middle of a word. */
export function foldLines(text: string, width: number): string {
  const folded = text.split('\n').flatMap((line) => {
    if (longest([line]) <= width || COMMAND.test(line)) return [line]
    const indent = ' '.repeat((/^ */.exec(line)?.[0].length ?? 0) + 2)
    const [first = '', ...more] = draw([[line.trimStart()]], [width - indent.length])
    return [`${indent.slice(2)}${first}`, ...more.map((one) => `${indent}${one}`)]
  })
  return folded.join('\n')
}

function longest(lines: readonly string[]): number {
  return Math.max(...lines.map((line) => stripVTControlCharacters(line).length))
}

function draw(rows: readonly (readonly string[])[], colWidths: (number | null)[] = []): string[] {
  const drawn = new Table({
    chars: { ...NO_BORDERS, middle: ' '.repeat(GAP) },
    style: { 'padding-left': 0, 'padding-right': 0, head: [], border: [] },
    colWidths,
    wordWrap: true,
  })
  const cell = (content: string, column: number) => {
    // If a word is wider than its column, break the word. Otherwise the table would cut off text.
    const width = colWidths[column] ?? Number.POSITIVE_INFINITY
    const words = stripVTControlCharacters(content).split(/\s/)
    return { content, wrapOnWordBoundary: words.every((word) => word.length <= width) }
  }
  drawn.push(...rows.map((row) => row.map(cell)))
  return drawn
    .toString()
    .split('\n')
    .map((line) => line.trimEnd())
}

const NO_BORDERS = Object.fromEntries(
  ['top', 'bottom', 'left', 'right', 'mid']
    .flatMap((side) => [side, `${side}-mid`, `${side}-left`, `${side}-right`])
    .map((border) => [border, '']),
)

/** Returns the terminal's width in columns. Infinite if the stream is not a terminal or its width is unknown. */
export function terminalWidth(stream: NodeJS.WriteStream = process.stdout): number {
  // Some terminals report 0 columns if they do not know their width.
  return (stream.isTTY && stream.columns) || Number.POSITIVE_INFINITY
}
