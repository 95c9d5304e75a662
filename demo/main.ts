import { once } from 'node:events'
import { EXIT } from '../src/cli/output/exit-codes.ts'
import { exitCodeOf, sayError } from '../src/cli/output/say-error.ts'
import { Interrupted } from '../src/cli/session/interrupts.ts'
import { ApplicationWatch, sayAvailability } from './applications.ts'
import { type DemoArguments, demoArguments, isForPractice, USAGE } from './arguments.ts'
import { Cleanup } from './cleanup.ts'
import { showDrain } from './drain.ts'
import { showHome } from './home/show.ts'
import { offerTerminal } from './keep.ts'
import { sayNext } from './next.ts'
import { showNotice } from './notice.ts'
import { showRollout } from './rollout.ts'
import { type Stage, startStage } from './stage.ts'

/** Runs the demo until its end, an error or Ctrl-C. Returns the exit code. */
async function runDemo(asked: DemoArguments, cleanup: Cleanup): Promise<number> {
  const end = endOnSignalOrError()
  const ended = once(end.signal, 'abort').then(() => Promise.reject(end.signal.reason))
  const stage = await Promise.race([ended, startStage(asked, cleanup, end)])
  const code = isForPractice(asked) ? EXIT.done : await Promise.race([ended, show(asked, stage)])
  // Only the failure that the user has asked for is worth keeping.
  if (code !== EXIT.done && asked.fail === null) return code
  if (!asked.keep) {
    console.log(sayNext(asked))
    return code
  }
  await offerTerminal(asked, stage)
  return ended.catch((reason: unknown) => (reason instanceof Interrupted ? code : Promise.reject(reason)))
}

async function show({ fail, notice, job, workloads }: DemoArguments, stage: Stage): Promise<number> {
  if (workloads === 'home') return showHome(stage)
  const watch = await stage.cleanup.open(() => ApplicationWatch.start(stage.worlds[0].kubernetes))
  const showJob = notice ? showNotice : showRollout
  const code = await (job === null ? showJob(stage) : showDrain(job, fail, stage))
  const availability = await watch.availability()
  // After a failure, its stop must stay on the screen. The stop itself says what was down.
  if (fail === null) console.log(`\n${sayAvailability(availability)}`)
  return availability.verdict === 'up' ? code : EXIT.failed
}

function endOnSignalOrError(): AbortController {
  const end = new AbortController()
  // A second Ctrl-C does not wait for the cleanup.
  process.on('SIGINT', () => end.signal.aborted && process.exit(EXIT.interrupted))
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => end.abort(new Interrupted()))
  process.on('uncaughtException', (error) => end.abort(error))
  return end
}

function report(error: unknown): number {
  console.error(sayError(error))
  return exitCodeOf(error)
}

async function main(args: readonly string[]): Promise<number> {
  let asked: DemoArguments
  try {
    asked = demoArguments(args)
  } catch (error) {
    console.error(`${error instanceof Error ? error.message : error}\n\n${USAGE}`)
    return EXIT.usage
  }
  if (asked.help) {
    console.log(USAGE)
    return EXIT.done
  }
  const cleanup = new Cleanup()
  const code = await runDemo(asked, cleanup).catch(report)
  return cleanup.run().then(() => code, report)
}

const exitCode = await main(process.argv.slice(2))
// After an error, a call that still retries must not keep the process running.
process.stdout.write('', () => process.exit(exitCode))
