import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { ensureTemporalCli } from '../../../scripts/programs/temporal-cli.mjs'
import { runningDevServer } from '../../../src/local/dev-server.ts'
import { stopProcess } from '../../../src/local/processes.ts'

export async function temporalCli(): Promise<string> {
  return ensureTemporalCli()
}

const stateIn = (home: string): string => join(home, '.local/state/noderoll')

export async function localServerPid(home: string): Promise<number> {
  return JSON.parse(await readFile(join(stateIn(home), 'server.json'), 'utf8')).pid
}

/** A killed command leaves its server running. */
export async function stopLocalServer(home: string): Promise<void> {
  const server = await runningDevServer(stateIn(home))
  if (server !== null) await stopProcess(server.pid)
}
