import type { Command } from 'commander'
import type { GlobalOptions } from './input/options.ts'
import { invalidSettings, sourcesOf } from './session/connected.ts'

interface WorkerOptions extends GlobalOptions {
  readonly writeBundle?: string
  readonly activitiesPerSecond?: string
  readonly activitySlots?: string
}

export function addWorker(program: Command): void {
  program
    .command('worker')
    .description('Run a noderoll worker until SIGTERM or SIGINT')
    .option('--write-bundle <file>', 'Write the workflow code to this file, then exit')
    .option('--activities-per-second <n>', 'Limit the activities per second of all workers together')
    .option('--activity-slots <n>', 'Limit the drains and checks that this worker runs at once')
    .action(async (_, command: Command) => {
      const options = command.optsWithGlobals<WorkerOptions>()
      if (options.writeBundle !== undefined) {
        const { writeBundle } = await import('../worker/bundle.ts')
        return writeBundle(options.writeBundle)
      }
      const { workerConfig } = await import('../worker/config.ts')
      const config = workerConfig({ ...sourcesOf(options), options })
      if (!config.ok) throw invalidSettings(config.problems)
      for (const note of config.value.connection.notes) process.stderr.write(`noderoll: ${note}\n`)
      const { runWorker } = await import('../worker/run.ts')
      return runWorker(config.value)
    })
}
