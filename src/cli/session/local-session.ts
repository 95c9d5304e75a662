import { join } from 'node:path'
import type { Client } from '@temporalio/client'
import { connectClient } from '../../client/connect.ts'
import type { ConnectionSettings, Sources } from '../../client/connection-settings.ts'
import { LocalClient } from '../../local/local-client.ts'
import type { CommandContext } from '../../local/own-rights.ts'
import { settingsFor, withSharedServer } from '../../local/shared-server.ts'
import { Signatures } from '../../local/signatures.ts'
import { makeStatePrivate, stateFolder } from '../../local/state-folder.ts'
import { temporalProgram } from '../../local/temporal-program.ts'
import { isTemporalConfigured } from '../../local/which-server.ts'
import { agrees } from '../input/agree.ts'
import type { GlobalOptions } from '../input/options.ts'
import { readSudoPassword } from '../input/sudo-password.ts'
import type { Output } from '../output/output.ts'
import { Interrupts } from './interrupts.ts'

export interface LocalSession {
  readonly noderoll: LocalClient
  readonly client: Client
  readonly settings: ConnectionSettings
  readonly output: Output
  readonly interrupts: Interrupts
  /** True if Temporal and its Web UI end with the command. */
  readonly hasOwnServer: boolean
  readonly folder: string
}

export interface Configured {
  readonly sources: Sources
  readonly options: GlobalOptions & { readonly yes?: true }
  readonly settings: ConnectionSettings
  readonly output: Output
  /** True for a command that only reads, before the first `run`. */
  readonly onlyReads?: true
  readonly needsWorker: 'yes' | 'perhaps'
  /** Called if the local server must start. */
  readonly meanwhile?: ((context: CommandContext) => void) | undefined
}

/** Runs a command with its own workers. If no Temporal is configured, uses the local server. */
export async function withLocalSession<T>(
  configured: Configured,
  act: (session: LocalSession) => Promise<T>,
): Promise<T> {
  const { sources, output } = configured
  const sudoPassword = await readSudoPassword(configured.options)
  const startsAtOnce = configured.options.yes
  const folder = stateFolder(sources.env)
  makeStatePrivate(folder)
  const interrupts = new Interrupts()
  const note = (text: string): void => output.note(`noderoll: ${text}`)
  const program = (): Promise<string> =>
    interrupts.during(() => temporalProgram(folder, sources.env, (question) => agrees(question, configured.options)))

  if (isTemporalConfigured(configured.settings)) return connectTo(configured.settings)
  // The database of `run` makes later commands prefer the local server. A plan must not have this effect: a team's
  // server may be away only for a moment, and `cancel` must then report this.
  const serverFolder = configured.onlyReads ? join(folder, 'before-first-run') : folder
  const meanwhile = (): void => {
    configured.meanwhile?.({ settings: configured.settings, sources, sudoPassword, startsAtOnce, note })
    // The first use of the worker imports it again, and reports an error.
    if (configured.needsWorker === 'yes') import('../../local/own-workers.ts').catch(() => undefined)
  }
  return withSharedServer({ folder: serverFolder, program, note, meanwhile }, (server) =>
    connectTo(settingsFor(server, configured.settings)),
  )

  async function connectTo(settings: ConnectionSettings): Promise<T> {
    const hasOwnServer = !isTemporalConfigured(configured.settings)
    const signatures = hasOwnServer ? new Signatures(folder) : undefined
    const client = await connectClient(settings, signatures?.signing)
    const noderoll = new LocalClient({
      client,
      settings,
      sources,
      folder,
      sudoPassword,
      startsAtOnce,
      signatures,
      note,
      fail: (error) => interrupts.fail(error),
    })
    try {
      return await interrupts.during(() =>
        act({ noderoll, client, settings, output, interrupts, hasOwnServer, folder }),
      )
    } finally {
      await noderoll.close()
      await client.connection.close()
    }
  }
}
