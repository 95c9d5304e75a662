import type { Command } from 'commander'
import { NoderollError } from '../client/noderoll-error.js'
import { sayProblems } from '../spec/say-problems.js'
import { type GlobalOptions, specFileOption } from './input/options.js'

export function addValidate(program: Command): void {
  program
    .command('validate')
    .description('Check a spec without Temporal or a cluster')
    .addOption(specFileOption())
    .action(async (_, command: Command) => {
      const options = command.optsWithGlobals<GlobalOptions & { readonly file: string }>()
      const { parseStrictRollout } = await import('../client/strict-spec.js')
      const { withLines } = await import('../files/read-document.js')
      const { orderWarnings, readSpecDocument } = await import('./input/spec-document.js')
      const output = (await import('./output/output.js')).createOutput(options.output)
      const document = await readSpecDocument(options.file)
      const parsed = withLines(parseStrictRollout(document.value), document)
      if (!parsed.ok) {
        const { problems } = parsed
        throw new NoderollError('invalidSpec', `the spec is not valid: ${sayProblems(problems)}`, { problems })
      }
      for (const warning of orderWarnings(document)) output.note(`noderoll: ${warning}`)
      output.answer(document.value, () => `the spec of ${parsed.value.target.cluster} is valid`)
    })
}
