import type { End, Story } from './story.ts'

/** Returns a story and its ends in a few lines. */
export function tell({ apps, bad, life = [], runs = [{}], ...cluster }: Story, ends: readonly End[]): string {
  const lines = [
    `cluster: ${sayFields(cluster)}`,
    ...apps.map(({ name, ...app }) => `app ${name}: ${sayFields(app)}`),
    `change: ${bad ? sayFields(bad) : 'good'}`,
    ...life.map(({ what, ...event }) => `${what}: ${sayFields(event)}`),
    `rollouts: ${runs.map(sayFields).join('; then ')}`,
    ...ends.flatMap(({ type, seconds, changed, ready, said, wrongs, harms }) => [
      `${type} after ${seconds} s, with ${changed.length} changed nodes. Ready: ${sayFields(ready)}. ${headOf(said)}`,
      ...wrongs.map(({ kind, what, cause = 'unexplained' }) => `  ${kind} (${cause}): ${headOf(what)}`),
      ...harms.map(({ kind, app, how }) => `  ${kind} (${how}): ${app}`),
    ]),
  ]
  return lines.join('\n')
}

export function sayFields(fields: object): string {
  const words = Object.entries(fields).map(([key, value]) => (value === true ? key : `${key} ${JSON.stringify(value)}`))
  return words.join(', ').replaceAll('"', '') || 'as usual'
}

/** Returns the first line of a message, and the reason of a stop. */
export function headOf(text: string): string {
  const lines = text.split('\n').filter((line, at) => at === 0 || line.startsWith('Why: '))
  return lines.join(' ')
}
