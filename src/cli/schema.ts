import type { Command } from 'commander'
import type { GlobalOptions } from './input/options.js'

export function addSchema(program: Command): void {
  program
    .command('schema')
    .description('Print the JSON Schema of a spec')
    .action(async (_, command: Command) => {
      const { strictJsonSchema } = await import('../client/strict-spec.js')
      const { createOutput } = await import('./output/output.js')
      const { output } = command.optsWithGlobals<GlobalOptions>()
      createOutput(output === 'yaml' ? 'yaml' : 'json').answer(strictJsonSchema(), String)
    })
}
