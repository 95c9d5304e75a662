import type { Command } from 'commander'
import type { GlobalOptions } from './options.js'

export function addSchema(program: Command): void {
  program
    .command('schema')
    .description('Print the JSON Schema of a spec')
    .action(async (_, command: Command) => {
      const { rolloutSchema, writtenJsonSchema } = await import('../spec/schema.js')
      const { createOutput } = await import('./output.js')
      const { output } = command.optsWithGlobals<GlobalOptions>()
      createOutput(output === 'yaml' ? 'yaml' : 'json').answer(writtenJsonSchema(rolloutSchema), String)
    })
}
