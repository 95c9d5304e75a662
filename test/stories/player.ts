import type { Played, Story } from './story.ts'
import { VirtualThread } from './virtual-thread.ts'

const LONGEST_MS = 120_000

/** Plays stories in a thread of their own. */
export class Player extends VirtualThread<Story, Played> {
  /** `edit` changes the bundled code, to try another rule. `source` comes from `sourceOf`. */
  constructor(edit?: (code: string) => string, source?: string) {
    super({ entry: new URL('thread.ts', import.meta.url), longestMs: LONGEST_MS, edit, source })
  }
}
