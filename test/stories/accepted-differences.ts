// Each way in which this checkout may be worse than a release. Read a case before you add it.

import type { Release } from '../compatibility/releases.js'

interface Accepted {
  readonly reason: string
  /** Accepts each difference with these words. */
  readonly words?: RegExp
  /** By seed: accepts all differences of these cases, such as `story 12`. */
  readonly cases?: Readonly<Record<number, readonly string[]>>
}

const ACCEPTED: Partial<Record<Release, readonly Accepted[]>> = {}

export function reasonFor(commit: string, seed: number, name: string, difference: string): string | undefined {
  const [, all = []] = Object.entries(ACCEPTED).find(([release]) => commit.startsWith(release)) ?? []
  return all.find(({ words, cases }) => words?.test(difference) || cases?.[seed]?.includes(name))?.reason
}
