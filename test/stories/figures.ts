import { type Outcome, outcomeOf } from './comparison.ts'
import { storyOf } from './draw.ts'
import { inThreads } from './in-threads.ts'
import { type Downtimes, downtimesOf } from './outage-seconds.ts'
import { Player } from './player.ts'
import { AT_BAD_CHANGE, type End, HARM_KINDS, type Story, WRONG_KINDS } from './story.ts'
import { tell } from './tell.ts'

type PlayedStory = Outcome & { readonly timeline: readonly string[]; readonly downtimes: Downtimes }

/** Counts the ends of stories. A story counts once for each figure, however many of its rollouts show it. */
export class Figures {
  readonly counts: Record<string, number> = { stories: 0, bad_changes: 0, unexplained: 0 }
  /** Each story with a wrong end or harm, as text with the command that repeats it. */
  readonly reports: { readonly figures: readonly string[]; readonly text: string }[] = []
  /** The length of each outage by a crash loop, or Infinity. */
  readonly crashOutages: number[] = []
  /** The further machines of each retry without a repair. */
  readonly retryMachines: number[] = []
  readonly #stories = new Map<number, PlayedStory>()
  readonly #source: string | undefined
  readonly #further: Partial<Story>
  #machines = 0

  /** `source` has another version of the product. Each story gets the fields of `further`. */
  constructor(source?: string, further: Partial<Story> = {}) {
    this.#further = further
    this.#source = source
    for (const kind of [...WRONG_KINDS, ...HARM_KINDS]) this.counts[kind] = 0
  }

  /** The mean number of machines that a bad change has reached, if it has met a pod. */
  get machinesReached(): number {
    return this.#machines / (this.counts.bad_changes || 1)
  }

  async play(seed: number, numbers: readonly number[], threads = 1): Promise<this> {
    const open = (): Player => new Player(undefined, this.#source)
    await inThreads(numbers, threads, open, (player, number) => this.#playOne(player, seed, number))
    return this
  }

  storyAt(number: number): PlayedStory {
    return this.#stories.get(number) as PlayedStory
  }

  async #playOne(player: Player, seed: number, number: number): Promise<void> {
    const story = { ...storyOf(seed, number), ...this.#further }
    const { ends, timeline, error } = await player.play(story).then(
      (played) => ({ ...played, error: null }),
      (thrown: Error) => ({ ends: [], timeline: [], error: thrown.stack }),
    )
    const figures = error === null ? [...wrongFiguresOf(ends), ...harmFiguresOf(ends)] : ['unexplained']
    const reached = ends.filter(({ hasMetPod }) => hasMetPod).map(({ changed }) => changed.length)
    const verdicts = ends.map(({ verdict }) => `verdict: ${verdict}`)
    const hitsDaemonSet = story.apps.some(({ name, kind }) => name === story.bad?.app && kind === 'DaemonSet')
    if (!hitsDaemonSet && ends.some(({ verdict }) => verdict === AT_BAD_CHANGE)) verdicts.push('stops_for_apps')
    if (ends.some(({ account }) => account)) verdicts.push('accounts')
    for (const { triedAdvice } of ends) if (triedAdvice) verdicts.push('advice_tried', `advice_tried: ${triedAdvice}`)
    this.crashOutages.push(...ends.flatMap(({ crashOutages }) => crashOutages))
    this.retryMachines.push(...ends.flatMap(({ retryMachines }) => retryMachines ?? []))
    for (const name of new Set(['stories', ...figures, ...verdicts, ...(reached.length > 0 ? ['bad_changes'] : [])]))
      this.counts[name] = (this.counts[name] ?? 0) + 1
    this.#machines += Math.max(0, ...reached)
    const downtimes = downtimesOf(ends[0]?.downSeconds ?? {}, (app) => Boolean(ends[0]?.ready[app]))
    this.#stories.set(number, { ...outcomeOf(ends, figures), timeline, downtimes })
    const command = `To repeat it: npm run bench -- stories --seed ${seed} --show ${number}`
    if (figures.length > 0)
      this.reports.push({ figures, text: [tell(story, ends), error, command].filter(Boolean).join('\n') })
  }
}

function wrongFiguresOf(ends: readonly End[]): string[] {
  const wrongs = ends.flatMap((end) => end.wrongs)
  return wrongs.flatMap(({ kind, cause }) => [kind, cause === undefined ? 'unexplained' : `${kind}: ${cause}`])
}

function harmFiguresOf(ends: readonly End[]): string[] {
  return ends.flatMap(({ harms }) => harms).flatMap(({ kind, how }) => [kind, `${kind}: ${how}`])
}
