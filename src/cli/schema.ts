import type { Command } from 'commander'
import type { GlobalOptions } from './input/options.ts'

export function addSchema(program: Command): void {
  program
    .command('schema')
    .description('Print the JSON Schema of a spec')
    .action(async (_, command: Command) => {
      const { strictJsonSchema } = await import('../client/strict-spec.ts')
      const { createOutput } = await import('./output/output.ts')
      const { output } = command.optsWithGlobals<GlobalOptions>()
      createOutput(output === 'yaml' ? 'yaml' : 'json').answer(strictJsonSchema(), String)
    })
}
