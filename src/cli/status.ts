import { type Command, InvalidArgumentError } from 'commander'
import type { ClusterStatus } from '../api/activities.ts'
import type { TargetRequest } from '../client/check-request.ts'
import { addKubeconfigOptions } from './input/kubeconfig-target.ts'
import type { GlobalOptions } from './input/options.ts'
import type { FileOption } from './input/spec-argument.ts'
import { addClusterArgument, readAnySubject } from './input/spec-argument.ts'
import { readTarget, useDefaultSpecOf } from './input/spec-file.ts'
import { drainStatusText } from './output/drain-status-text.ts'
import { DEFAULT_SPEC } from './output/known-spec.ts'
import type { Output } from './output/output.ts'
import { statusText } from './output/status-text.ts'
import { connectedToCluster } from './session/connected-to-cluster.ts'

interface StatusOptions extends GlobalOptions, FileOption {
  readonly page: number
  readonly verbose?: true
}

export function addStatus(program: Command): void {
  addClusterArgument(
    addKubeconfigOptions(program.command('status')),
    'A spec, or a cluster to reach as its latest rollout did',
  )
    .description('Show the state of a cluster and its out-of-date nodes')
    .option('--verbose', 'After a stop, also show the other ways on, the details and the pools')
    .option(
      '--page <number>',
      'Show this page of node names, with 100 names on each page. The first page is 0',
      parsePage,
      0,
    )
    .action(async (argument: string | undefined, _, command: Command) => {
      const options = command.optsWithGlobals<StatusOptions>()
      const asked = await readAnySubject(argument, options)
      const show = (status: ClusterStatus, output: Output): void =>
        output.answer(status, (shown, reader) =>
          (shown.drains ? drainStatusText : statusText)(shown, reader, options.verbose || options.page > 0),
        )
      if (await showsDirectly(asked, options, show)) return
      await connectedToCluster(asked, options, async (session, target) => {
        const { noderoll, output } = session
        const { holderNow } = await import('./session/open-rollout.ts')
        const status = await noderoll.clusterStatus(target, options.page)
        show({ ...status, ...(await holderNow(session, status)) }, output)
      })
    })
}

/** The name of a cluster stands for the target of its last rollout here, or else for the default spec. */
async function showsDirectly(
  asked: string | TargetRequest,
  options: StatusOptions,
  show: (status: ClusterStatus, output: Output) => void,
): Promise<boolean> {
  const [{ answeredWithoutServer }, { storedTarget }, { stateFolder }] = await Promise.all([
    import('./session/without-server.ts'),
    import('../local/stored-target.ts'),
    import('../local/state-folder.ts'),
  ])
  const ofName = async (name: string): Promise<TargetRequest | null> =>
    storedTarget(stateFolder(process.env), name) ??
    ((await useDefaultSpecOf(name, options.knownSpec)) ? readTarget(DEFAULT_SPEC, options.knownSpec) : null)
  const target = typeof asked === 'string' ? await ofName(asked) : asked
  if (target === null) return false
  return answeredWithoutServer(options, async ({ statusDirectly }, context, output) =>
    show(await statusDirectly(target, options.page, context), output),
  )
}

function parsePage(text: string): number {
  if (!/^\d+$/.test(text)) throw new InvalidArgumentError('Write a page number; the first page is 0.')
  return Number(text)
}
