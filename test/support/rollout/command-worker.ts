import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freePort } from '../run/ports.ts'
import { waitUntil } from '../wait.ts'
import { TEST_ACCESS } from './access.ts'

/** The workers of the releases refuse a field that they do not know. */
const OF_ALL_RELEASES = { ...TEST_ACCESS, tasks: undefined }

/** The paths of a compiled `noderoll` command and of its workflow code. */
export interface Installation {
  readonly command: string
  readonly bundle: string
}

export interface CommandWorker {
  readonly pid: number
  /** Sends the signal at once, and resolves when the process has ended. */
  end(signal: 'SIGTERM' | 'SIGKILL'): Promise<void>
}

/** Runs `noderoll worker` as an operator would, and waits until it is ready. */
export async function startCommandWorker(
  { command, bundle }: Installation,
  flags: readonly string[],
  onLog: (text: string) => void,
  access: object = OF_ALL_RELEASES,
): Promise<CommandWorker> {
  const port = await freePort()
  const folder = await mkdtemp(join(tmpdir(), 'noderoll-worker-'))
  const accessFile = join(folder, 'access.yaml')
  await writeFile(accessFile, JSON.stringify(access))
  const child: ChildProcess = spawn(process.execPath, [command, 'worker', ...flags], {
    cwd: folder,
    stdio: ['ignore', 'ignore', 'pipe'],
    env: {
      ...process.env,
      NODEROLL_WORKFLOW_BUNDLE: bundle,
      NODEROLL_ACCESS_FILE: accessFile,
      NODEROLL_HEALTH_PORT: String(port),
    },
  })
  const kill = (): boolean => child.kill('SIGKILL')
  process.once('exit', kill)
  const ended = once(child, 'close').then(async () => {
    process.removeListener('exit', kill)
    await rm(folder, { recursive: true, force: true })
  })
  let lastLines = ''
  child.stderr?.setEncoding('utf8').on('data', (text: string) => {
    lastLines = (lastLines + text).slice(-2_000)
    onLog(text)
  })
  await waitUntil(async () => child.exitCode !== null || (await fetch(`http://127.0.0.1:${port}/readyz`)).ok, {
    for: 'the worker to be ready',
    timeoutMs: 180_000,
  })
  if (child.pid === undefined || child.exitCode !== null) throw new Error(`the worker did not start: ${lastLines}`)
  return {
    pid: child.pid,
    end: (signal) => {
      child.kill(signal)
      return ended
    },
  }
}
