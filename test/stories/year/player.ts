import { VirtualThread } from '../virtual-thread.ts'
import type { After, Year } from './step.ts'

/** Plays years in a thread of their own. It returns the world at the start, and after each step. */
export class YearPlayer extends VirtualThread<Year, After[]> {
  constructor(source?: string) {
    super({ entry: new URL('thread.ts', import.meta.url), longestMs: 240_000, source })
  }
}

export function tellYear({ steps }: Year, all: readonly After[]): string {
  const lineOf = ({ type, sizes, disks, said, spec }: After, at: number): string =>
    [at, JSON.stringify(steps[at - 1] ?? 'start'), type, sizes, disks, JSON.stringify(spec?.pools), said].join(' | ')
  return all.map(lineOf).join('\n')
}
