import type { Command } from 'commander'
import { NoderollError } from '../client/noderoll-error.ts'
import type { RolloutHandle } from '../client/rollout-handle.ts'
import { byOption, type RolloutOptions, recordedName, workflowIdOption } from './input/options.ts'
import { addClusterArgument, type FileOption, readAnySubject } from './input/spec-argument.ts'
import { connected } from './session/connected.ts'
import { ownRollout } from './session/own-rollout.ts'

/** The id of a stage, such as `worker/2/5f3a9c1e`. */
const STAGE_ID = /\/\d+\/[\da-f]+$/

export function addApprove(program: Command): void {
  const command = addClusterArgument(program.command('approve'))
    .description('Approve the stage that a rollout waits for')
    .argument('[stage]', 'Approve only the stage with this id')
    .addOption(workflowIdOption())
    .addOption(byOption())
  command.action(async (first: string | undefined, second: string | undefined) => {
    const [argument, stage] = second === undefined && STAGE_ID.test(first ?? '') ? [undefined, first] : [first, second]
    const options = command.optsWithGlobals<RolloutOptions & FileOption & { readonly by?: string }>()
    const by = recordedName(options)
    if (by === null) throw new NoderollError('usage', 'an approval needs a name, and your user has none; add --by NAME')
    const asked = await readAnySubject(argument, options)
    await connected(options, async (session) => {
      const rollout = await ownRollout(session, asked, options.workflowId)
      const approval = await rollout.approve({ stage: stage ?? (await waitingStage(rollout)), by })
      session.output.answer(approval, (given) => `${given.by} approved stage ${given.stage} of ${rollout.cluster}`)
    })
  })
}

async function waitingStage(rollout: RolloutHandle): Promise<string> {
  const { hold, phase } = await rollout.progress()
  if (hold?.stage !== undefined) return hold.stage
  const what = `the rollout of ${rollout.cluster}`
  if (phase === 'ended') throw new NoderollError('notFound', `${what} has ended; start a new rollout`)
  const advice = `see what it does with: noderoll progress ${rollout.cluster}`
  throw new NoderollError('refused', `${what} waits for no approval now; ${advice}`)
}
