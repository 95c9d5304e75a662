import { type Command, InvalidArgumentError } from 'commander'
import type { RolloutHandle } from '../client/rollout-handle.js'
import { addApprove } from './approve.js'
import { byOption, type RolloutOptions, recordedName, workflowIdOption } from './input/options.js'
import type { Output } from './output/output.js'
import { progressText } from './output/progress-text.js'
import { connected } from './session/connected.js'
import { followRollout } from './session/follow-rollout.js'

type Act = (rollout: RolloutHandle, output: Output, command: Command) => Promise<void>

/** Adds the commands that show or control the rollout of a cluster. */
export function addControls(program: Command): void {
  const add = (name: string, about: string, act: Act) => {
    const command = program.command(name).description(about).argument('<cluster>', 'Name of the cluster')
    return command.addOption(workflowIdOption()).action((cluster: string) => {
      const options = command.optsWithGlobals<RolloutOptions>()
      return connected(options, async ({ noderoll, output }) =>
        act(await noderoll.findRollout(cluster, options.workflowId), output, command),
      )
    })
  }
  add('progress', 'Show the progress of a rollout', async (rollout, output) => {
    output.answer(await rollout.progress(), progressText)
  })

  add('watch', 'Show the progress of a rollout until it ends', async (rollout, output) => {
    process.exitCode = await followRollout(rollout, output)
  })

  add('pause', 'Pause a rollout when its cordoned nodes are done', async (rollout, output) => {
    await rollout.pause()
    sent(rollout, output, { signal: 'pause' }, 'will pause when its cordoned nodes are done')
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
      ? 'will stop soon: it restores nodes whose machines were not stopped yet, and finishes the other nodes in progress'
      : 'will stop when its cordoned nodes are done'
    sent(rollout, output, { signal: 'cancel', now, by }, what)
  })
  cancel.option('--now', 'Restore nodes whose machines were not stopped yet, instead of finishing them')
  cancel.addOption(byOption())

  const change = 'Limit how many worker nodes are unavailable at once'
  const set = add('set-max-unavailable', change, async (rollout, output, command) => {
    const { pool } = command.opts<{ readonly pool?: string }>()
    const [, maxUnavailable] = command.processedArgs as [string, number | string]
    const request = { ...(pool === undefined ? {} : { pool }), maxUnavailable }
    output.answer(await rollout.setMaxUnavailable(request), ({ inForce }) => inForce)
  })
  set.argument('<count>', 'Number of worker nodes, or a percentage such as 25%', parseCount)
  set.option('--pool <name>', 'Change the limit of only this worker pool')
}

/** Prints that the rollout has received a signal. */
function sent({ cluster, workflowId }: RolloutHandle, output: Output, signal: object, what: string): void {
  output.answer({ workflowId, ...signal }, () => `the rollout of ${cluster} ${what}`)
}

function parseCount(text: string): number | string {
  if (/^[1-9]\d*$/.test(text)) return Number(text)
  if (/^([1-9]\d?|100)%$/.test(text)) return text
  throw new InvalidArgumentError('Write an integer of at least 1, or a percentage such as 25%.')
}
