// Plays random stories in virtual time, and counts their wrong ends (test/stories/README.md).

import { appendFileSync, readFileSync, writeFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { Command, InvalidArgumentError } from 'commander'
import { compare, hasSameStories, type Outcomes } from '../test/stories/comparison.js'
import { storyOf } from '../test/stories/draw.js'
import { Figures } from '../test/stories/figures.js'
import { Player } from '../test/stories/player.js'
import { tell } from '../test/stories/tell.js'
import { figure } from './figure.js'
import { sized } from './size.js'

interface Options {
  readonly seed: number
  readonly count: number
  readonly threads: number
  readonly show?: number
  readonly save?: string
  readonly against?: Outcomes
  readonly exact?: true
  readonly verbose?: true
}

const options = new Command('npm run bench -- stories')
  .option('--seed <N>', 'Draw the stories from this seed', integerFrom(0), 1)
  .option('--count <N>', 'Play this many stories', integerFrom(1), sized({ full: 1_000, tiny: 10 }))
  .option('--threads <N>', 'Play this many at the same time', integerFrom(1), Math.min(8, availableParallelism()))
  .option('--verbose', 'Also print the wrong ends that a stated limit explains')
  .option('--save <FILE>', 'Write the outcome of each story to this file', writable)
  .option('--against <FILE>', 'List the stories that are worse than in the run that has saved this file', outcomesIn)
  .option('--show <N>', 'Print the timeline of the story with this number', integerFrom(1))
  .option('--exact', 'With --show: let idle steps poll as often as in real time')
  .option('--tiny', 'Only show that the benchmark works')
  .parse()
  .opts<Options>()

await (options.show === undefined ? measure(options) : show(options.show, options))

async function measure({ seed, count, threads, verbose, save, against }: Options): Promise<void> {
  if (against && !hasSameStories(against, seed, count)) {
    console.error('The file of --against has other stories. Save it again, with the same --seed, --count and draw.ts.')
    process.exitCode = 2
    return
  }
  const { counts, reports, outcomes, machinesReached, crashOutages, retryMachines } = await new Figures().play(
    seed,
    count,
    threads,
  )
  if (save) writeFileSync(save, JSON.stringify(outcomes))
  const { user, system } = process.cpuUsage()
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
  figure('stories', 'stories_per_cpu_second', (count * 1e6) / (user + system), '1/s')
  if (against === undefined) return
  const found = compare(against, outcomes)
  for (const line of found.worse) console.error(line)
  for (const [name, { length }] of Object.entries(found)) figure('stories', name, length, 'stories')
}

async function show(number: number, { seed, exact }: Options): Promise<void> {
  const story = { ...storyOf(seed, number), ...(exact && { isExact: exact }) }
  const { ends, timeline } = await new Player().play(story)
  console.log([...timeline, '', tell(story, ends), '', `As data: ${JSON.stringify(story)}`].join('\n'))
}

function writable(file: string): string {
  try {
    appendFileSync(file, '')
    return file
  } catch (error) {
    throw new InvalidArgumentError(`Name a file that you can write (${error}).`)
  }
}

function outcomesIn(file: string): Outcomes {
  try {
    return JSON.parse(readFileSync(file, 'utf8'))
  } catch (error) {
    throw new InvalidArgumentError(`Name a file that --save has written (${error}).`)
  }
}

function integerFrom(least: number): (text: string) => number {
  return (text) => {
    if (/^\d{1,9}$/.test(text) && Number(text) >= least) return Number(text)
    throw new InvalidArgumentError(`Use an integer of at least ${least}, with at most nine digits.`)
  }
}
