import { headOf, sayFields } from '../tell.ts'
import { VirtualThread } from '../virtual-thread.ts'
import type { DrainEnd, DrainStory, PlayedDrains } from './story.ts'

/** Plays stories of drains in a thread of their own. */
export class DrainPlayer extends VirtualThread<DrainStory, PlayedDrains> {
  /** `edit` changes the bundled code, to try another rule. `source` comes from `sourceOf`. */
  constructor(edit?: (code: string) => string, source?: string) {
    super({ entry: new URL('thread.ts', import.meta.url), longestMs: 120_000, edit, source })
  }
}

export function tellDrains({ apps, bad, life = [], steps, ...cluster }: DrainStory, ends: readonly DrainEnd[]): string {
  return [
    `cluster: ${sayFields(cluster)}`,
    ...apps.map(({ name, ...app }) => `app ${name}: ${sayFields(app)}`),
    `new nodes: ${bad ? sayFields(bad) : 'good'}`,
    ...life.map(({ what, ...event }) => `${what}: ${sayFields(event)}`),
    `steps: ${steps.map(sayFields).join('; then ')}`,
    ...ends.flatMap(({ type, seconds, verdict, doubts = [], said, wrongs }) => [
      `${[type, ...doubts].join(', ')} after ${seconds} s (${verdict}). ${headOf(said)}`,
      ...wrongs.map(({ kind, what, cause = 'unexplained' }) => `  ${kind} (${cause}): ${headOf(what)}`),
    ]),
  ].join('\n')
}
