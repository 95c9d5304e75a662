import { printableLine } from '../../core/printable.js'
import type { ChatMessage } from '../../ports/endpoints.js'
import type { Post } from './request.js'

/** Slack refuses the whole message if the text of a block is longer. */
const LONGEST = { header: 150, section: 3_000 } as const

/** Blocks of plain text cannot mention people or contain links. `text` is for the notification on a phone. */
export function slackPost({ title, lines, link }: ChatMessage): Post {
  const blocks: object[] = [plainBlock('header', [title])]
  if (lines.length > 0) blocks.push(plainBlock('section', lines))
  if (link !== null) {
    const text = `<${escaped(link)}|Open in Temporal's Web UI>`
    blocks.push({ type: 'context', elements: [{ type: 'mrkdwn', text, verbatim: true }] })
  }
  const message = { text: escaped(title), mrkdwn: false, unfurl_links: false, blocks }
  return { headers: { 'content-type': 'application/json' }, body: JSON.stringify(message) }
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
