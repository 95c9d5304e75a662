import { printableLine } from '../../core/text/printable.ts'
import type { ChatMessage } from '../../ports/endpoints.ts'
import type { Post } from './request.ts'

/** Slack refuses the whole message if the text of a block is longer. */
const LONGEST = { header: 150, section: 3_000 } as const
/** A message can have 50 blocks. */
const MOST_SECTIONS = 48

/** Blocks of plain text cannot mention people or contain links. `text` is for the notification on a phone. */
export function slackPost({ title, lines, link }: ChatMessage): Post {
  const blocks: object[] = [plainBlock('header', [title])]
  blocks.push(...sectionsOf(lines).map((section) => plainBlock('section', section)))
  if (link !== null) {
    const text = `<${escaped(link)}|Open in Temporal's Web UI>`
    blocks.push({ type: 'context', elements: [{ type: 'mrkdwn', text, verbatim: true }] })
  }
  const message = { text: escaped(title), mrkdwn: false, unfurl_links: false, blocks }
  return { headers: { 'content-type': 'application/json' }, body: JSON.stringify(message) }
}

/** Long causes must not push the ways out of the message. */
function sectionsOf(lines: readonly string[]): string[][] {
  const sections: string[][] = []
  for (const line of lines) {
    const last = sections.at(-1)
    const fits = last && [...last, line].map(escaped).join('\n').length <= LONGEST.section
    if (last && (fits || sections.length === MOST_SECTIONS)) last.push(line)
    else sections.push([line])
  }
  return sections
}

function plainBlock(type: keyof typeof LONGEST, lines: readonly string[]): object {
  const whole = lines.map(escaped).join('\n')
  // Do not end in the middle of an entity or of a character.
  const cut = `${whole.slice(0, LONGEST[type] - 1).replace(/&\w*$|\p{Cs}$/u, '')}…`
  return { type, text: { type: 'plain_text', text: whole.length > LONGEST[type] ? cut : whole, emoji: false } }
}

function escaped(text: string): string {
  return printableLine(text).replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;')
}
