import { inThreads, upTo } from '../in-threads.ts'
import { type Downtimes, downtimesOf, outageSeconds } from '../outage-seconds.ts'
import { type DrainKind, drainStoryOf } from './draw.ts'
import { DrainPlayer, tellDrains } from './player.ts'
import { AT_BAD_NODE, type DrainEnd, isMove } from './story.ts'

const ALWAYS = ['unexplained', 'false_all_clears', 'false_done', 'needless_stops', 'limits_broken', 'damage']
/** One round of probes. */
const NOISE_SECONDS = 10

interface Summary {
  readonly down: Downtimes
  /** True if each job of the story was a success, or has kept a broken node out of service. */
  readonly isSuccess: boolean
  readonly isFalse: boolean
}

export interface DrainFigures {
  /** A story counts once for each figure. Each name begins with `moves` or `drains`. */
  readonly counts: Readonly<Record<string, number>>
  readonly stories: readonly Summary[]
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
        summary: summaryOf(ends),
        figures: [job, ...new Set([...wrong, ...verdicts].map((name) => `${job}_${name}`))],
        text: wrong.length > 0 ? [tellDrains(story, ends), error, command].filter(Boolean).join('\n') : '',
      }
    },
  )
  const counts = Object.fromEntries(['moves', 'drains'].flatMap((job) => ALWAYS.map((name) => [`${job}_${name}`, 0])))
  for (const name of played.flatMap(({ figures }) => figures)) counts[name] = (counts[name] ?? 0) + 1
  return { counts, stories: played.map(({ summary }) => summary), reports: played.filter(({ text }) => text !== '') }
}

function wrongFiguresOf(ends: readonly DrainEnd[]): string[] {
  const wrongs = ends.flatMap((end) => end.wrongs)
  return wrongs.flatMap(({ kind, cause }) => [kind, cause === undefined ? 'unexplained' : `${kind}: ${cause}`])
}

function summaryOf(ends: readonly DrainEnd[]): Summary {
  return {
    down: downtimesOf(ends[0]?.downSeconds ?? {}, (app) => Boolean(ends[0]?.places[app]?.length)),
    isSuccess: ends.every(
      ({ type, doubts, verdict }) => (type === 'done' && !doubts?.length) || verdict === AT_BAD_NODE,
    ),
    isFalse: ends.some(({ wrongs }) => wrongs.some(({ kind }) => kind === 'false_done' || kind === 'false_all_clears')),
  }
}

/** Plays the stories with another version. `worse` names each further stop, false success and clearly longer outage. */
export async function compareDrains(
  source: string,
  { seed, threads, only }: { readonly seed: number; readonly threads: number; readonly only?: DrainKind },
  { stories }: DrainFigures,
): Promise<{ readonly worse: string[]; readonly falseThen: number; readonly outageSeconds: Record<string, number> }> {
  const play = async (player: DrainPlayer, number: number) => {
    const [story, now] = [drainStoryOf(seed, number, only), stories[number - 1] as Summary]
    const then = summaryOf((await player.play(story)).ends)
    // Only the time within a job counts, so a longer job sees more of an outage that outlasts the shorter one.
    const isBeside = (app: string): boolean =>
      story.apps.some(({ name, pinnedTo }) => name === app && pinnedTo) ||
      (story.life ?? []).some((event) => event.app === app && ['outage', 'pod fails'].includes(event.what))
    const longer = Object.entries(now.down).flatMap(([app, { seconds }]) => {
      const { seconds: before = 0, isOver = true } = then.down[app] ?? {}
      return seconds > before + NOISE_SECONDS && !isBeside(app) && isOver
        ? `${app} was down for ${Math.round(seconds)} s, and not ${Math.round(before)} s`
        : []
    })
    const worse = [
      ...(now.isFalse && !then.isFalse ? ['a false success'] : []),
      ...(then.isSuccess && !then.isFalse && !now.isSuccess ? ['a further stop or doubt'] : []),
      ...longer,
    ]
    return { then, now, lines: worse.map((line) => `drain ${number}: ${line}`) }
  }
  const played = await inThreads(upTo(stories.length), threads, () => new DrainPlayer(undefined, source), play)
  return {
    worse: played.flatMap(({ lines }) => lines),
    falseThen: played.filter(({ then }) => then.isFalse).length,
    outageSeconds: outageSeconds(played.map(({ then, now }) => [then.down, now.down])),
  }
}
