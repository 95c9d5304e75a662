import type { Command } from 'commander'
import { NoderollError } from '../client/noderoll-error.js'
import { byOption, type GlobalOptions, recordedName, specFileOption } from './input/options.js'
import { readTarget } from './input/spec-file.js'
import { acceptText } from './output/change-text.js'
import { connected } from './session/connected.js'

interface AcceptOptions extends GlobalOptions {
  readonly reason: string
  readonly by?: string
  readonly file?: string
}

const ABOUT = `
The present damage then counts as normal, and the next rollout continues with
the other nodes. This command uncordons no node. Without --file, it reaches
the cluster as its latest rollout did.`

export function addAccept(program: Command): void {
  const command = program
    .command('accept')
    .description('Live with one failure, so that its change can continue')
    .argument('<cluster>', 'Name of the cluster')
    .argument('<id>', 'Id of the failure, from noderoll status')
    .requiredOption('--reason <text>', 'Record why you accept the failure')
    .addOption(byOption())
    .addOption(specFileOption().makeOptionMandatory(false))
    .addHelpText('after', ABOUT)
  command.action(async (cluster: string, id: string) => {
    const options = command.optsWithGlobals<AcceptOptions>()
    const { file, reason } = options
    const by = recordedName(options)
    if (by === null)
      throw new NoderollError('usage', 'an acceptance needs a name, and your user has none; add --by NAME')
    const given = file === undefined ? null : await readTarget(file)
    if (given !== null && given.cluster !== cluster) {
      const message = `the spec in --file is for the cluster ${given.cluster}, not for ${cluster}; name a spec of ${cluster}`
      throw new NoderollError('usage', message)
    }
    await connected(options, async ({ noderoll, output }) => {
      const spec = given ?? (await noderoll.lastTarget(cluster))
      output.answer(await noderoll.acceptFailure({ spec, id, by, reason }), acceptText)
    })
  })
}
