import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { stringify } from 'yaml'
import { DEFAULT_SPEC } from '../src/cli/output/known-spec.ts'
import type { DemoArguments } from './arguments.ts'
import { JOB_WORDS } from './drain.ts'
import { FROM_SOURCE, prepareTerminal, type TerminalOptions } from './terminal.ts'

const SMALL_API = `
Its small API server needs kubectl apply --validate=false, and has no scale.`
const REAL_API = `
For all of kubectl, start the demo with --kubernetes real.`

/** Lets the user work with the demo in another terminal. */
export async function offerTerminal(asked: DemoArguments, options: Omit<TerminalOptions, 'program'>): Promise<void> {
  const { worlds, temporal } = options
  const terminal = await prepareTerminal({ ...options, program: FROM_SOURCE, sharesWorker: asked.fail !== null })
  // The demo's own worker serves `noderoll start`, whose spec names only a context.
  process.env.KUBECONFIG = terminal.kubeconfigFile
  const [{ spec, example }] = worlds
  await writeFile(join(terminal.folder, `${spec.cluster}.json`), `${JSON.stringify(spec, null, 2)}\n`)
  if (asked.fail !== null) {
    await writeFile(join(terminal.folder, DEFAULT_SPEC), stringify(spec))
    // A longer text would push the stop off a screen of 24 rows.
    console.log(`Everything keeps running until Ctrl-C. For the commands above, open a terminal:
  source ${terminal.script}
Temporal's Web UI: ${temporal.uiUrl}`)
    return
  }
  const limits = asked.workloads === 'home' ? SMALL_API : SMALL_API + REAL_API
  console.log(`
Everything keeps running until Ctrl-C. In another terminal, with bash or zsh:

  source ${terminal.script}
${commandsFor(asked, example)
  .map((line) => `  ${line}`)
  .join('\n')}

That terminal then works in a temporary folder, which the demo deletes later.
There, noderoll, temporal and kubectl reach only this demo.${asked.kubernetes === 'embedded' ? limits : ''}
A plan's duration is for real machines. The simulated ones are much faster.
More to try: docs/README.md. ${spec.cluster}.json is the demo's own spec.
Temporal's Web UI: ${temporal.uiUrl}`)
}

function commandsFor({ notice, task, job, twoClusters, workloads }: DemoArguments, example: string): string[] {
  if (job !== null) return ['noderoll check', `noderoll ${JOB_WORDS[job].join(' ')}`, 'noderoll status']
  if (notice) return ['noderoll list']
  if (task !== null) return ['noderoll init', `noderoll plan --task ${task}`, `noderoll run --task ${task}`]
  if (twoClusters) return ['staging', 'prod'].map((name) => `noderoll init --context ${name} --file ${name}.yaml`)
  const plan = workloads === 'home' ? 'noderoll plan      # remove its two blockers with kubectl' : 'noderoll plan'
  const check = ['noderoll check     # what would a drain break?', 'noderoll drain w-1 --dry-run']
  return [...check, 'noderoll init', `vi rollout.yaml    # ${example}`, plan, 'noderoll run']
}
