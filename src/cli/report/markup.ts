import { printableLine } from '../../core/text/printable.ts'
import type { Table } from './tables.ts'

export interface Markup {
  readonly source: string
}

type Part = string | number | Markup | readonly Markup[]

/** A template that escapes each text in it. Only the result of another template stays HTML. */
export function html(literals: TemplateStringsArray, ...parts: readonly Part[]): Markup {
  return { source: String.raw({ raw: literals }, ...parts.map(sourceOf)) }
}

function sourceOf(part: Part): string {
  if (typeof part === 'number') return String(Number(part.toFixed(3)))
  if (typeof part === 'string') return printableLine(part).replace(/[&<>"']/g, (sign) => `&#${sign.charCodeAt(0)};`)
  return 'source' in part ? part.source : part.map(sourceOf).join('')
}

export function tableMarkup({ head, rows }: Table): Markup {
  const body = rows.map((row) => html`<tr>${row.map((cell) => html`<td>${cell}</td>`)}</tr>`)
  return html`<table><thead><tr>${head.map((cell) => html`<th>${cell}</th>`)}</tr></thead><tbody>${body}</tbody></table>`
}
