import type { ReadContext } from '../../local/direct-reads.ts'
import { hasDatabase, stateFolder } from '../../local/state-folder.ts'
import { isTemporalConfigured } from '../../local/which-server.ts'
import type { GlobalOptions } from '../input/options.ts'
import { readSudoPassword } from '../input/sudo-password.ts'
import type { Output } from '../output/output.ts'
import { configure, isLocal, lacksServer, sourcesOf } from './connected.ts'

export type DirectAnswer = (
  reads: typeof import('../../local/direct-reads.ts'),
  context: ReadContext,
  output: Output,
) => Promise<void>

/**
 * Answers with the user's own rights, if no shared worker would. Returns false if the caller must ask Temporal: for
 * those workers, or because a rollout of this computer may hold the lock.
 */
export async function answeredWithoutServer(options: GlobalOptions, answer: DirectAnswer): Promise<boolean> {
  if (!(await lacksServer(options)) && !(await isLocal(options))) return false
  const [reads, { settings, output }] = await Promise.all([
    import('../../local/direct-reads.ts'),
    configure(options, 'own'),
  ])
  const mayKnowHolder = isTemporalConfigured(settings) || hasDatabase(stateFolder(process.env))
  const context: ReadContext = {
    settings,
    sources: sourcesOf(options),
    sudoPassword: await readSudoPassword(options),
    note: (text) => output.note(`noderoll: ${text}`),
    chain: async () => (mayKnowHolder ? Promise.reject(new reads.NeedsTemporal()) : 'unknown'),
  }
  try {
    await answer(reads, context, output)
    return true
  } catch (error) {
    if (error instanceof reads.NeedsTemporal) return false
    throw error
  }
}
