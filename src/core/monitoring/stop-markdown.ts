// At 1366 by 900, the first screen of Temporal's Web UI has room for 21 lines of about 56 characters.
// The gap between two paragraphs takes two lines.

import type { Reader } from '../findings/reader.ts'
import { adviceOf } from '../findings/remedy.ts'
import type { Stop } from '../remedies/stop.ts'
import { shownWays } from '../remedies/ways-out.ts'
import { inWebUi, printableLine } from '../text/printable.ts'

/** The Web UI keeps each line break. Markdown's own, with two spaces, would count twice. */
const LINE_BREAK = '\n'
/** The most characters of a part above the first advice. */
const ROOM = { Why: 280, other: 80 }

/** Returns paragraphs: the stop, and its ways on. The rest of a long part follows those. */
export function stopMarkdown(title: string, { now, parts, details, remedies }: Stop, reader: Reader): string[] {
  const cuts = parts.map(({ label, lines }) => ({
    label,
    ...cut(lines.join(' '), label === 'Why' ? ROOM.Why : ROOM.other),
  }))
  const { first, others } = shownWays(remedies)
  const shown = [...first, ...others]
  const ways = adviceOf(shown, reader).map(({ text, commands }, at) => {
    const label = commands.length > 0 && shown[at]?.label
    const code = commands.map(codeLine)
    return label ? `**${label}:** ${code.join(LINE_BREAK)}` : [inWebUi(text), ...code].join(LINE_BREAK)
  })
  const head = cuts.map(({ label, start, rest }) => `**${label}:** ${inWebUi(start)}${rest && ' …'}`)
  return [
    [`${title} ${inWebUi(now)}`.trim(), ...head].join(LINE_BREAK),
    ways.slice(0, first.length).join(LINE_BREAK),
    ...cuts.map(({ label, rest }) => rest && `**${label}, continued:** … ${inWebUi(rest)}`),
    others.length > 0 ? ['**Other ways**', ...ways.slice(first.length)].join(LINE_BREAK) : '',
    details.map((line) => `- ${inWebUi(line)}`).join('\n'),
  ].filter((paragraph) => paragraph !== '')
}

/** The Web UI wraps code in a paragraph, but cuts off a block of code. A backtick would end the code. */
export function codeLine(command: string): string {
  return command.includes('`') ? inWebUi(command) : `\`${printableLine(command)}\``
}

/** Cuts after a sentence if that keeps a third of the room, and otherwise after a word. */
function cut(text: string, room: number): { start: string; rest: string } {
  if (text.length <= room) return { start: text, rest: '' }
  const sentence = Math.max(text.lastIndexOf('. ', room), text.lastIndexOf('; ', room)) + 1
  const word = text.lastIndexOf(' ', room)
  const at = sentence > room / 3 ? sentence : word > 0 ? word : room
  return { start: text.slice(0, at), rest: text.slice(at).trim() }
}
