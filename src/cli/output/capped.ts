import { sayNames } from '../../core/text/lists.js'

const MOST_OF_A_KIND = 10

export interface KindedLine {
  readonly text: string
  /** Lines of one kind say the same about different subjects. */
  readonly kind: string
  readonly subject?: string | undefined
}

/** Replaces the end of a long list by one line. A single line is never replaced, because that saves nothing. */
export function capped(lines: readonly string[], most: number, sayRest: (count: number) => string): string[] {
  return lines.length <= most + 1
    ? [...lines]
    : [...lines.slice(0, most), `${sayRest(lines.length - most)} (--verbose)`]
}

/** Caps each kind separately, so that a long list of one kind hides no other. */
export function cappedByKind(lines: readonly KindedLine[], isVerbose: boolean): string[] {
  if (isVerbose) return lines.map(({ text }) => text)
  return [...new Set(lines.map(({ kind }) => kind))].flatMap((kind) => {
    const alike = lines.filter((line) => line.kind === kind)
    const subjects = [...new Set(alike.slice(MOST_OF_A_KIND).flatMap(({ subject }) => subject ?? []))]
    const named = subjects.length > 1 ? `: ${sayNames(subjects)}` : ''
    return capped(
      alike.map(({ text }) => text),
      MOST_OF_A_KIND,
      (count) => `and ${count} more of this kind${named}`,
    )
  })
}
