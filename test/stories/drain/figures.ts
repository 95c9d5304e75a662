import { inThreads, upTo } from '../in-threads.ts'
import { type DrainKind, drainStoryOf } from './draw.ts'
import { DrainPlayer, tellDrains } from './player.ts'
import { type DrainEnd, isMove } from './story.ts'

const ALWAYS = ['unexplained', 'false_all_clears', 'false_done', 'needless_stops', 'limits_broken', 'damage']
/** One round of probes. */
const NOISE_SECONDS = 10

export interface DrainFigures {
  /** A story counts once for each figure. Each name begins with `moves` or `drains`. */
  readonly counts: Readonly<Record<string, number>>
  /** For each story: how long each app was down in its first job. */
  readonly down: readonly DrainEnd['downSeconds'][]
  /** Each story with a wrong end, as text with the command that repeats it. */
  readonly reports: readonly { readonly figures: readonly string[]; readonly text: string }[]
}

export async function drainFiguresOf(
  seed: number,
  numbers: readonly number[],
  threads: number,
  only?: DrainKind,
): Promise<DrainFigures> {
  const played = await inThreads(
    numbers,
    threads,
    () => new DrainPlayer(),
    async (player, number) => {
      const story = drainStoryOf(seed, number, only)
      const { ends, error } = await player.play(story).then(
        (found) => ({ ...found, error: null }),
        (thrown: Error) => ({ ends: [], error: thrown.stack }),
      )
      const job = isMove(story) ? 'moves' : 'drains'
      const wrong = error === null ? wrongFiguresOf(ends) : ['unexplained']
      // A retry is another question, so only the first end has its verdict counted.
      const verdicts = ends.slice(0, 1).map(({ verdict }) => `verdict: ${verdict}`)
      const command = `To repeat it: npm run bench -- stories --seed ${seed} --show-drain ${number}${only ? ` --only ${only}` : ''}`
      return {
        down: ends[0]?.downSeconds ?? {},
        figures: [job, ...new Set([...wrong, ...verdicts].map((name) => `${job}_${name}`))],
        text: wrong.length > 0 ? [tellDrains(story, ends), error, command].filter(Boolean).join('\n') : '',
      }
    },
  )
  const counts = Object.fromEntries(['moves', 'drains'].flatMap((job) => ALWAYS.map((name) => [`${job}_${name}`, 0])))
  for (const name of played.flatMap(({ figures }) => figures)) counts[name] = (counts[name] ?? 0) + 1
  return { counts, down: played.map(({ down }) => down), reports: played.filter(({ text }) => text !== '') }
}

function wrongFiguresOf(ends: readonly DrainEnd[]): string[] {
  const wrongs = ends.flatMap((end) => end.wrongs)
  return wrongs.flatMap(({ kind, cause }) => [kind, cause === undefined ? 'unexplained' : `${kind}: ${cause}`])
}

/** Plays the stories with another version, and names each app that was down for clearly less time with it. */
export async function longerOutages(
  source: string,
  { seed, threads, only }: { readonly seed: number; readonly threads: number; readonly only?: DrainKind },
  { down }: DrainFigures,
): Promise<string[]> {
  const play = async (player: DrainPlayer, number: number): Promise<string[]> => {
    const story = drainStoryOf(seed, number, only)
    const [then] = (await player.play({ ...story, hasNoControl: true })).ends
    // Only the time within a job counts, so a longer job sees more of an outage that outlasts the shorter one.
    const isBeside = (app: string): boolean =>
      story.apps.some(({ name, pinnedTo }) => name === app && pinnedTo) ||
      (story.life ?? []).some((event) => event.app === app && ['outage', 'pod fails'].includes(event.what))
    return Object.entries(down[number - 1] ?? {}).flatMap(([app, seconds]) => {
      const before = then?.downSeconds[app] ?? 0
      const outlastedJob = before > 0 && then?.places[app]?.length === 0
      return seconds > before + NOISE_SECONDS && !isBeside(app) && !outlastedJob
        ? `drain ${number}: ${app} was down for ${Math.round(seconds)} s, and not ${Math.round(before)} s`
        : []
    })
  }
  return (await inThreads(upTo(down.length), threads, () => new DrainPlayer(undefined, source), play)).flat()
}
