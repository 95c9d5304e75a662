import { sayNames } from '../../core/text/lists.ts'

const MOST_OF_A_KIND = 10

export interface KindedLine {
  readonly text: string
  /** Lines of one kind say the same about different subjects. */
  readonly kind: string
  readonly subject?: string | undefined
  /** How many lines of this kind the plan has already left out. */
  readonly omitted?: number
}

/** Replaces the end of a long list by one line. A single line is never replaced, because that saves nothing. */
export function capped(lines: readonly string[], most: number, sayRest: (count: number) => string): string[] {
  return lines.length <= most + 1
    ? [...lines]
    : [...lines.slice(0, most), `${sayRest(lines.length - most)} (--verbose)`]
}

/** Caps each kind separately, so that a long list of one kind hides no other. */
export function cappedByKind(lines: readonly KindedLine[], isVerbose: boolean): string[] {
  return [...new Set(lines.map(({ kind }) => kind))].flatMap((kind) => {
    const alike = lines.filter((line) => line.kind === kind)
    const texts = alike.map(({ text }) => text)
    const omitted = alike.reduce((sum, line) => sum + (line.omitted ?? 0), 0)
    const sayRest = (count: number): string => `and ${count + omitted} more of this kind`
    const showsAll = isVerbose || alike.length <= MOST_OF_A_KIND + 1
    if (showsAll) return omitted === 0 ? texts : [...texts, sayRest(0)]
    const subjects = [...new Set(alike.slice(MOST_OF_A_KIND).flatMap(({ subject }) => subject ?? []))]
    const named = subjects.length > 1 ? `: ${sayNames(subjects, undefined, subjects.length + omitted)}` : ''
    return capped(texts, MOST_OF_A_KIND, (count) => `${sayRest(count)}${named}`)
  })
}
