// Plays random stories in virtual time. It counts their wrong ends, or compares them with a release (test/stories/README.md).

import { availableParallelism } from 'node:os'
import { Command, InvalidArgumentError, Option } from 'commander'
import { compareWith } from '../test/stories/against.ts'
import { type DrainKind, drainStoryOf } from '../test/stories/drain/draw.ts'
import { compareDrains, type DrainFigures, drainFiguresOf } from '../test/stories/drain/figures.ts'
import { DrainPlayer, tellDrains } from '../test/stories/drain/player.ts'
import { storyOf } from '../test/stories/draw.ts'
import { Figures } from '../test/stories/figures.ts'
import { upTo } from '../test/stories/in-threads.ts'
import { commitOf, sourceOf } from '../test/stories/other-version.ts'
import { Player } from '../test/stories/player.ts'
import { tell } from '../test/stories/tell.ts'
import { yearOf } from '../test/stories/year/draw-year.ts'
import { judgeYear } from '../test/stories/year/judge-year.ts'
import { tellYear, YearPlayer } from '../test/stories/year/player.ts'
import { figure } from './figure.ts'
import { sized } from './size.ts'

interface Options {
  readonly seed: number
  readonly count: number
  readonly years?: number
  readonly drains?: number
  readonly only?: DrainKind
  readonly threads: number
  readonly show?: number
  readonly showYear?: number
  readonly showDrain?: number
  readonly against?: string
  readonly same?: true
  readonly exact?: true
  readonly advice?: true
  readonly verbose?: true
}

const STORIES_PER_YEAR = 15
const STORIES_PER_DRAIN = 2

const command = new Command('npm run bench -- stories')
  .option('--seed <N>', 'Draw the stories from this seed', integerFrom(0), 1)
  .option('--count <N>', 'Play this many stories', integerFrom(0), sized({ full: 1_000, tiny: 10 }))
  .addOption(
    new Option(
      '--drains <N>',
      `Also play this many moves and drains (default: one for ${STORIES_PER_DRAIN} stories)`,
    ).argParser(integerFrom(0)),
  )
  .addOption(new Option('--only <KIND>', 'Draw only moves, or only plain drains').choices(['moves', 'drains']))
  .option('--threads <N>', 'Play this many at the same time', integerFrom(1), Math.min(8, availableParallelism()))
  .option('--verbose', 'Also print the explained wrong ends, and the accepted differences')
  .option('--advice', 'Follow the first advice in each story with a stop, and not only in a sample')
  .option('--against <VERSION>', 'List each story and year that is worse than with this release or commit', commitIn)
  .option(
    '--years <N>',
    `With --against: play this many years (default: one for ${STORIES_PER_YEAR} stories)`,
    integerFrom(0),
  )
  .option('--same', 'With --against: list each timeline that differs')
  .option('--show <N>', 'Print the timeline of this story. With --against, that version plays it', integerFrom(1))
  .addOption(
    new Option('--show-year <N>', 'Print the steps of this year, in the same way')
      .argParser(integerFrom(1))
      .conflicts('show'),
  )
  .addOption(
    new Option('--show-drain <N>', 'Print the timeline of this move or drain')
      .argParser(integerFrom(1))
      .conflicts(['show', 'showYear']),
  )
  .option('--exact', 'With --show or --show-drain: let idle steps poll as often as in real time')
  .option('--tiny', 'Only show that the benchmark works')
  .parse()
const options = command.opts<Options>()

const further = options.advice ? ({ triesAdvice: true } as const) : {}

if (options.against === undefined && (options.same || options.years !== undefined))
  command.error('error: --same and --years need another version. Add --against HEAD, or name a release.')
if (options.show !== undefined) await show(options.show, options)
else if (options.showYear !== undefined) await showYear(options.showYear, options)
else if (options.showDrain !== undefined) await showDrain(options.showDrain, options)
else if (options.against !== undefined) await compare(options.against, options)
else await measure(options)

async function measure({ seed, count, threads, verbose }: Options): Promise<void> {
  report(await new Figures(undefined, further).play(seed, upTo(count), threads), verbose)
  const { user, system } = process.cpuUsage()
  figure('stories', 'stories_per_cpu_second', (count * 1e6) / (user + system), '1/s')
  await measureDrains(options)
}

async function measureDrains({ seed, count, drains, threads, verbose, only }: Options): Promise<DrainFigures> {
  const found = await drainFiguresOf(seed, upTo(drains ?? Math.ceil(count / STORIES_PER_DRAIN)), threads, only)
  const { counts, reports } = found
  for (const { figures, text } of reports)
    if (verbose || figures.some((name) => name.endsWith('_unexplained'))) console.error(`${text}\n`)
  for (const [name, value] of Object.entries(counts).sort()) figure('stories', name, value, 'stories')
  return found
}

async function compare(commit: string, { seed, count, years, threads, same, verbose }: Options): Promise<void> {
  const draw = {
    seed,
    threads,
    further,
    stories: upTo(count),
    years: upTo(years ?? Math.ceil(count / STORIES_PER_YEAR)),
  }
  console.error(
    `playing ${count} stories and ${draw.years.length} years, with ${commit.slice(0, 8)} and with this checkout`,
  )
  const { figures, otherTimelines, outageSeconds, ...found } = await compareWith(commit, draw)
  report(figures, verbose)
  figure('stories', 'years', draw.years.length, 'years')
  for (const [name, { length }] of Object.entries({ ...found, other_timelines: otherTimelines }))
    figure('stories', name, length, 'stories and years')
  for (const [name, value] of Object.entries(outageSeconds))
    figure('stories', `outages_${name}`, Math.round(value), 's')
  const drains = await compareDrains(await sourceOf(commit), options, await measureDrains(options))
  figure('stories', 'worse_in_drains', drains.worse.length, 'differences')
  figure('stories', 'false_successes_of_drains_then', drains.falseThen, 'stories')
  for (const [name, value] of Object.entries(drains.outageSeconds))
    figure('stories', `drain_outages_${name}`, Math.round(value), 's')
  const listed = [...(same ? otherTimelines : found.worse), ...drains.worse]
  for (const line of [...(verbose ? found.accepted : []), ...listed]) console.error(line)
  if (listed.length === 0) return
  console.error(
    `\nTo read one, add --show N, --show-year N or --show-drain N to: npm run bench -- stories --seed ${seed}`,
  )
  process.exitCode = 1
}

function report({ counts, reports, machinesReached, crashOutages, retryMachines }: Figures, verbose = false): void {
  for (const { figures, text } of reports) if (verbose || figures.includes('unexplained')) console.error(`${text}\n`)
  for (const [name, value] of Object.entries(counts).sort()) figure('stories', name, value, 'stories')
  figure('stories', 'machines_reached', machinesReached, 'machines')
  const spread = retryMachines.reduce((sum, machines) => sum + machines, 0)
  figure('stories', 'retries_without_repair', retryMachines.length, 'rollouts')
  figure('stories', 'retry_machines', spread / (retryMachines.length || 1), 'machines')
  const ended = crashOutages.filter(Number.isFinite).sort((a, b) => a - b)
  figure('stories', 'crash_outages', crashOutages.length, 'outages')
  figure('stories', 'crash_outages_ended', ended.length, 'outages')
  // The others count as endless, so there may be no median.
  const median = ended[Math.floor(crashOutages.length / 2)]
  if (median !== undefined) figure('stories', 'crash_outage_median', median, 's')
}

async function show(number: number, { seed, exact, against }: Options): Promise<void> {
  const story = { ...storyOf(seed, number), ...further, ...(exact && { isExact: exact }) }
  const { ends, timeline } = await new Player(undefined, against && (await sourceOf(against))).play(story)
  console.log([...timeline, '', tell(story, ends), '', `As data: ${JSON.stringify(story)}`].join('\n'))
}

async function showYear(number: number, { seed, against }: Options): Promise<void> {
  const year = yearOf(seed, number)
  const all = await new YearPlayer(against && (await sourceOf(against))).play(year)
  console.log([tellYear(year, all), '', ...judgeYear(year, all), '', `As data: ${JSON.stringify(year)}`].join('\n'))
}

async function showDrain(number: number, { seed, exact, only, against }: Options): Promise<void> {
  const story = { ...drainStoryOf(seed, number, only), ...(exact && { isExact: exact }) }
  const { ends, timeline } = await new DrainPlayer(undefined, against && (await sourceOf(against))).play(story)
  console.log([...timeline, '', tellDrains(story, ends), '', `As data: ${JSON.stringify(story)}`].join('\n'))
}

function commitIn(name: string): string {
  try {
    return commitOf(name)
  } catch (error) {
    throw new InvalidArgumentError((error as Error).message)
  }
}

function integerFrom(least: number): (text: string) => number {
  return (text) => {
    if (/^\d{1,9}$/.test(text) && Number(text) >= least) return Number(text)
    throw new InvalidArgumentError(`Use an integer of at least ${least}, with at most nine digits.`)
  }
}
