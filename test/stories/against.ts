// Plays the same stories and years with this checkout and with another version.

import { reasonFor } from './accepted-differences.ts'
import { firstDifference, isSlower, setbacks } from './comparison.ts'
import { Figures } from './figures.ts'
import { inThreads } from './in-threads.ts'
import { sourceOf } from './other-version.ts'
import { outageSeconds } from './outage-seconds.ts'
import type { Story } from './story.ts'
import { worseSteps } from './year/compare-years.ts'
import { yearOf } from './year/draw-year.ts'
import { YearPlayer } from './year/player.ts'
import type { After } from './year/step.ts'

export interface Draw {
  readonly seed: number
  readonly stories: readonly number[]
  readonly years: readonly number[]
  readonly threads: number
  /** Further fields of each story. */
  readonly further?: Partial<Story>
}

/** Each line begins with its case, such as `story 12` or `year 3`. */
export interface Comparison {
  readonly figures: Figures
  readonly outageSeconds: Record<string, number>
  /** Without the accepted differences. */
  readonly worse: string[]
  readonly accepted: string[]
  readonly better: string[]
  readonly slower: string[]
  readonly faster: string[]
  readonly otherTimelines: string[]
}

export async function compareWith(commit: string, draw: Draw): Promise<Comparison> {
  const { seed, stories, years, threads, further } = draw
  const source = await sourceOf(commit)
  const old = await new Figures(source, further).play(seed, stories, threads)
  const figures = await new Figures(undefined, further).play(seed, stories, threads)
  const pairs = stories.map((number) => [old.storyAt(number).downtimes, figures.storyAt(number).downtimes] as const)
  const found: Comparison = {
    figures,
    outageSeconds: outageSeconds(pairs),
    worse: [],
    accepted: [],
    better: [],
    slower: [],
    faster: [],
    otherTimelines: [],
  }
  const note = (name: string, worse: readonly string[], better: readonly string[], timeline: string | undefined) => {
    const line = `${name}: ${worse.join('; ')}`
    const reasons = worse.map((difference) => reasonFor(commit, seed, name, difference))
    if (reasons.includes(undefined)) found.worse.push(line)
    else if (worse.length > 0) found.accepted.push(`${line}\n  ${[...new Set(reasons)].join('\n  ')}`)
    if (better.length > 0) found.better.push(name)
    if (timeline !== undefined) found.otherTimelines.push(`${name}: ${timeline}`)
  }
  for (const number of stories) {
    const [then, now, name] = [old.storyAt(number), figures.storyAt(number), `story ${number}`]
    note(name, setbacks(then, now), setbacks(now, then), firstDifference(then.timeline, now.timeline))
    if (isSlower(then, now)) found.slower.push(name)
    if (isSlower(now, then)) found.faster.push(name)
  }
  const playYears = (from?: string) =>
    inThreads(
      years,
      threads,
      () => new YearPlayer(from),
      (player, number) => player.play(yearOf(seed, number)).catch((error: Error) => error),
    )
  const [oldYears, newYears] = [await playYears(source), await playYears()]
  for (const [at, number] of years.entries()) {
    const [year, then = [], now = []] = [yearOf(seed, number), oldYears[at], newYears[at]]
    if (then instanceof Error || now instanceof Error) {
      found.worse.push(
        `year ${number}: ${now instanceof Error ? `it crashes: ${now}` : `the other version crashes: ${then}`}`,
      )
      continue
    }
    const timeline = firstDifference(timelineOf(then), timelineOf(now))
    note(`year ${number}`, worseSteps(year, then, now), worseSteps(year, now, then), timeline)
  }
  return found
}

function timelineOf(all: readonly After[]): string[] {
  return all.flatMap(({ timeline, type, said }) => [...timeline, `= ${type}: ${said}`])
}
