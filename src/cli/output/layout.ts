import { stripVTControlCharacters } from 'node:util'
import Table from 'cli-table3'
import { isCommand, splitAtCommands, wordsOf } from '../../core/text/commands-in-text.ts'
import { withOwnName } from './own-name.ts'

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
/** A text with one style from its start to its end. */
const STYLED = /^(\p{Cc}\[\d+m)(\P{Cc}*)(\p{Cc}\[\d+m)$/u

/** Formats rows as a table with a header. If the last column is too wide, wraps its text or prints it below the row. */
export function table(rows: readonly (readonly string[])[], width = Number.POSITIVE_INFINITY): string[] {
  if (rows.length < 2) return []
  const withLast = (lay: (lines: string[]) => string[]): string[] =>
    draw(rows.map((row) => [...row.slice(0, -1), lay(linesOf(row.at(-1) ?? '')).join('\n')]))
  const complete = withLast((lines) => lines)
  if (longest(complete) <= width) return complete
  const others = draw(rows.map((row) => row.slice(0, -1)))
  const room = width - longest(others) - GAP
  const [head = []] = rows
  // With several entries in a cell, the indentation shows where each one begins.
  const wrapped = withLast((lines) => lines.flatMap((line) => (lines.length > 1 ? fold(line, room) : wrap(line, room))))
  if (room >= NARROWEST_LAST && longest(wrapped) <= width) return wrapped
  return rows.flatMap((row, index) => {
    const entries = index === 0 ? [] : (row.at(-1)?.split('\n').filter(Boolean) ?? [])
    return [others[index] ?? '', ...entries.map((entry) => `  ${head.at(-1)?.toLowerCase()}: ${entry}`)]
  })
}

/**
 * Gives each advised command a line of its own, and wraps the other lines between words. A command or a word that is
 * wider than the terminal stays whole. The terminal then continues it in the next row, and a copy has no line break.
 */
export function foldLines(text: string, width: number): string {
  return linesOf(text)
    .flatMap((line) => {
      // Only a whole sentence shows whether "noderoll worker" is a command.
      const growth = withOwnName(line).length - line.length
      return growth === 0 ? fold(line, width) : fold(line, width - growth).map(withOwnName)
    })
    .join('\n')
}

function linesOf(text: string): string[] {
  return text.split('\n').flatMap((line) => {
    const [, start = '', plain = line, end = ''] = STYLED.exec(line) ?? []
    return splitAtCommands(plain).map((one) => (isCommand(one) ? one : `${start}${one}${end}`))
  })
}

function fold(line: string, width: number): string[] {
  if (longest([line]) <= width) return [line]
  const indent = /^ */.exec(line)?.[0] ?? ''
  const lines = wrap(line, width - indent.length - GAP)
  return lines.map((one, index) => `${indent}${' '.repeat(index === 0 ? 0 : GAP)}${one}`)
}

/** Returns how many rows of a terminal the lines fill. */
export function rowsOf(lines: readonly string[], columns: number): number {
  return lines.reduce((sum, line) => sum + Math.max(1, Math.ceil(longest([line]) / columns)), 0)
}

export function wrap(line: string, width: number): string[] {
  const style = STYLED.exec(line)
  // In a table, a colour that goes on after a line break would also cover the other columns.
  if (style) return wrap(style[2] ?? '', width).map((one) => `${style[1]}${one}${style[3]}`)
  const lines: string[] = []
  for (const word of wordsOf(line)) {
    const joined = `${lines.at(-1)} ${word}`
    if (lines.length > 0 && longest([joined]) <= width) lines[lines.length - 1] = joined
    else lines.push(word)
  }
  return lines
}

function longest(lines: readonly string[]): number {
  return Math.max(...lines.map((line) => stripVTControlCharacters(line).length))
}

function draw(rows: readonly (readonly string[])[]): string[] {
  const drawn = new Table({
    chars: { ...NO_BORDERS, middle: ' '.repeat(GAP) },
    style: { 'padding-left': 0, 'padding-right': 0, head: [], border: [] },
  })
  // The library needs seconds to measure a long text. The last column needs no padding, so it gets only a placeholder.
  drawn.push(...rows.map((row) => [...row.slice(0, -1).map((cell) => cell.replaceAll('\n', ' ')), '|']))
  const starts = drawn.toString().split('\n')
  return rows.flatMap((row, index) => {
    const start = starts[index]?.trimEnd().slice(0, -1) ?? ''
    const indent = ' '.repeat(longest([start]))
    return (row.at(-1) ?? '').split('\n').map((line, at) => `${at === 0 ? start : indent}${line}`.trimEnd())
  })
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
