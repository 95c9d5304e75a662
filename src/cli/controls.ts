import type { Command } from 'commander'
import type { RolloutHandle } from '../client/rollout-handle.ts'
import { addApprove } from './approve.ts'
import { COUNT_ADVICE, countIn } from './input/job-options.ts'
import { addKubeconfigOptions } from './input/kubeconfig-target.ts'
import { byOption, type RolloutOptions, recordedName, requireAllOption, workflowIdOption } from './input/options.ts'
import { addClusterArgument, clusterAndValue, type FileOption, readAnySubject } from './input/spec-argument.ts'
import type { Output } from './output/output.ts'
import { progressText } from './output/progress-text.ts'
import { connected } from './session/connected.ts'
import { followRollout } from './session/follow-rollout.ts'
import { ownRollout } from './session/own-rollout.ts'
import { shown } from './session/shown-rollout.ts'

type Act = (rollout: RolloutHandle, output: Output, command: Command) => Promise<void>

/** Adds the commands that show or control the rollout of a cluster. */
export function addControls(program: Command): void {
  const add = (name: string, about: string, act: Act) => {
    const command = rolloutCommand(program, name).description(about)
    return command.action((argument: string | undefined) => withRollout(command, argument, act))
  }
  add('progress', 'Show the progress of a rollout', async (rollout, output) => {
    output.answer(await rollout.progress(), progressText)
  })

  add('watch', 'Show the progress of a rollout until it ends', async (rollout, output, command) => {
    process.exitCode = await followRollout(rollout, output, command.opts())
  }).addOption(requireAllOption())

  add('pause', 'Pause a rollout when its cordoned nodes are done', async (rollout, output) => {
    await rollout.pause()
    sent(rollout, output, { signal: 'pause' }, 'will pause when its nodes in progress are done')
  })

  add('resume', 'Continue a paused rollout', async (rollout, output) => {
    await rollout.resume()
    sent(rollout, output, { signal: 'resume' }, 'continues')
  })

  addApprove(program)

  const stop = 'Stop a rollout when its cordoned nodes are done'
  const cancel = add('cancel', stop, async (rollout, output, command) => {
    const options = command.opts<{ readonly now?: true; readonly by?: string }>()
    const { now = false } = options
    const by = recordedName(options)
    await rollout.cancel({ now, ...(by === null ? {} : { by }) })
    if (await rollout.endIfNotPickedUp(by === null ? {} : { by })) {
      const ended = 'has ended: no worker had picked it up, and nothing was changed'
      return sent(rollout, output, { signal: 'cancel', now, by, ended: true }, ended)
    }
    const what = now
      ? 'will stop soon: it evicts no more pods, and returns its unfinished nodes. It first finishes each machine that it has stopped'
      : 'will stop when its nodes in progress are done. To stop sooner, add --now'
    sent(rollout, output, { signal: 'cancel', now, by }, what)
  })
  cancel.option('--now', 'Restore nodes whose machines were not stopped yet, instead of finishing them')
  cancel.addOption(byOption())

  const change = 'Limit how many worker nodes are unavailable at once'
  const set: Command = rolloutCommand(program, 'set-max-unavailable').description(change)
  set.action(() => {
    const [argument, count] = clusterAndValue(set)
    const maxUnavailable = countIn(count) ?? set.error(`'${count}' is not a valid count. ${COUNT_ADVICE}`)
    const { pool } = set.opts<{ readonly pool?: string }>()
    const request = { ...(pool === undefined ? {} : { pool }), maxUnavailable }
    return withRollout(set, argument, async (rollout, output) => {
      output.answer(await rollout.setMaxUnavailable(request), ({ inForce }) => inForce)
    })
  })
  set.usage('[options] [cluster] <count>').argument('[count]', 'Number of worker nodes, or a percentage such as 25%')
  set.option('--pool <name>', 'Change the limit of only this worker pool')
}

function rolloutCommand(program: Command, name: string): Command {
  return addClusterArgument(addKubeconfigOptions(program.command(name))).addOption(workflowIdOption())
}

async function withRollout(command: Command, argument: string | undefined, act: Act): Promise<void> {
  const options = command.optsWithGlobals<RolloutOptions & FileOption>()
  const asked = await readAnySubject(argument, options)
  await connected(options, async (session) =>
    act(await shown(session, await ownRollout(session, asked, options.workflowId)), session.output, command),
  )
}

/** Prints that the rollout has received a signal. */
function sent({ cluster, workflowId }: RolloutHandle, output: Output, signal: object, what: string): void {
  output.answer({ workflowId, ...signal }, () => `the rollout of ${cluster} ${what}`)
}
