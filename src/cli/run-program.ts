import { type Command, CommanderError } from 'commander'
import { EXIT } from './output/exit-codes.ts'
import { KnownSpec } from './output/known-spec.ts'
import { exitCodeOf, sayError } from './output/say-error.ts'

/** Runs one command, prints its error, and ends the process. */
export async function runProgram(
  create: (knownSpec: KnownSpec) => Command,
  argv: readonly string[] | undefined,
): Promise<void> {
  // In `noderoll watch prod-eu | head`, the command `head` closes stdout early. This is not an error. End the
  // process, because no program reads the output any more.
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE') throw error
    process.exit(EXIT.interrupted)
  })

  const knownSpec = new KnownSpec()
  try {
    await create(knownSpec).parseAsync(argv)
  } catch (error) {
    if (error instanceof CommanderError) {
      process.exitCode = error.exitCode === 0 ? EXIT.done : EXIT.usage
    } else {
      process.stderr.write(`${sayError(error, knownSpec)}\n`)
      process.exitCode = exitCodeOf(error)
    }
  }
  await new Promise((resolve) => process.stdout.write('', resolve))
  // End the process explicitly, because a worker or a connection that hangs would keep it alive.
  process.exit()
}
