import type { Command } from 'commander'
import { NoderollError } from '../client/noderoll-error.ts'
import { sayProblems } from '../spec/say-problems.ts'
import { addJobOptions, type JobOptions, mustNameOneJob, withOptions } from './input/job-options.ts'
import type { GlobalOptions } from './input/options.ts'
import { addSpecArgument, type FileOption, specPathOf } from './input/spec-argument.ts'

export function addValidate(program: Command): void {
  addJobOptions(addSpecArgument(program.command('validate')))
    .description('Check a spec without Temporal or a cluster')
    .action(async (spec: string | undefined, _, command: Command) => {
      const options = command.optsWithGlobals<GlobalOptions & FileOption & JobOptions>()
      mustNameOneJob(options)
      const { parseStrictRollout } = await import('../client/strict-spec.ts')
      const { withLines } = await import('../files/read-document.ts')
      const { orderWarnings, readSpecDocument } = await import('./input/spec-document.ts')
      const output = (await import('./output/output.ts')).createOutput(options.output)
      const document = await readSpecDocument(specPathOf(spec, options))
      const request = withOptions(document.value, options)
      const parsed = withLines(parseStrictRollout(request), document)
      if (!parsed.ok) {
        const { problems } = parsed
        throw new NoderollError('invalidSpec', `the spec is not valid: ${sayProblems(problems)}`, { problems })
      }
      for (const warning of orderWarnings(document)) output.note(`noderoll: ${warning}`)
      output.answer(request, () => `the spec of ${parsed.value.target.cluster} is valid`)
    })
}
