import { join } from 'node:path'
import ts from 'typescript'
import { expect, it } from 'vitest'
import { ROOT } from './releases.js'

/** Returns the type errors of a program that imports the current client as `noderoll`. */
function errorsOf(text: string): string[] {
  const file = join(ROOT, 'program.ts')
  const paths = { noderoll: [join(ROOT, 'src/client/index.ts')] }
  const options = {
    strict: true,
    noUncheckedIndexedAccess: true,
    module: ts.ModuleKind.NodeNext,
    target: ts.ScriptTarget.ES2023,
    types: [],
    paths,
  }
  const host = ts.createCompilerHost(options)
  const { readFile } = host
  host.readFile = (name) => (name === file ? text : readFile(name))
  const program = ts.createProgram([file], options, host)
  const errors = ts.getPreEmitDiagnostics(program, program.getSourceFile(file))
  return errors.map(({ messageText }) => ts.flattenDiagnosticMessageText(messageText, '\n'))
}

// One program for all cases, because each compilation reads the whole client.
it('a program that reads the gates of a spec, and the batches of a PlanReport, still compiles', () => {
  const program = `
    import type { PlanReport, RolloutRequest } from 'noderoll'

    export const queries = ({ gates = [] }: RolloutRequest): string[] => gates.map(({ query }) => query)
    export const limits = ({ gates = [] }: RolloutRequest): number[] => gates.map(({ min, max }) => min ?? max ?? 0)

    export const sizes = (plan: PlanReport): number[] => [plan.batchCount, ...plan.batches.map(({ nodes }) => nodes.length)]
    export const summary = (plan: PlanReport): { cluster: string; batchCount: number } => plan
    export const picked = (plan: PlanReport): Pick<PlanReport, 'batches' | 'cluster'> => plan
    export const copied = (plan: PlanReport): number => ({ ...plan, at: 1 }).batchCount`

  expect(errorsOf(program)).toEqual([])
})
