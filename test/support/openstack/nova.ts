import { spawn } from 'node:child_process'
import { createHash } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { onTestFinished } from 'vitest'
import { cacheFolder, fillOnce, run } from '../../../scripts/cache.mjs'
import type { PlatformVms } from '../platforms/platform.ts'
import { CREDENTIAL, loginAt } from './example-driver.ts'

const HERE = fileURLToPath(new URL('.', import.meta.url))
/** Nova answers one request at a time, so a test that polls it must leave room for the driver. */
const POLL_PAUSE_MS = 500

interface NovaServer {
  readonly id: string
  readonly name: string
  readonly status: string
  readonly flavor: { readonly original_name: string }
}

/** Starts the real Nova for the present test. `addVm` knows only the servers of serve.py. */
export async function startNova(): Promise<PlatformVms & { readonly env: Record<string, string> }> {
  const env = { PATH: process.env.PATH, PYTHONPATH: await installNova(), PYTHONWARNINGS: 'ignore' }
  // -S hides the packages of this computer.
  const args = ['-S', join(HERE, 'serve.py'), CREDENTIAL.id, CREDENTIAL.secret]
  const nova = spawn('python3', args, { env, stdio: ['pipe', 'pipe', 'inherit'] })
  onTestFinished(() => void nova.kill('SIGKILL'))
  const { value: url } = await createInterface(nova.stdout)[Symbol.asyncIterator]().next()
  if (!url) throw new Error('Nova did not start; see its output above')
  const servers = async () => (await (await fetch(`${url}/servers-for-the-test`)).json()) as NovaServer[]
  return {
    env: loginAt(url),
    small: { name: 'small', cpu: 2, memoryMiB: 4096 },
    large: { name: 'large', cpu: 4, memoryMiB: 8192 },
    addVm: async (name) => {
      const id = (await servers()).find((server) => server.name === name)?.id ?? ''
      return { id, node: { providerId: `openstack:///${id}`, systemUuid: id } }
    },
    states: async () => {
      await sleep(POLL_PAUSE_MS)
      return Object.fromEntries((await servers()).map((server) => [server.name, stateOf(server)]))
    },
  }
}

function stateOf({ status, flavor }: NovaServer): string {
  return `${status === 'ACTIVE' ? 'running' : 'stopped'} ${flavor.original_name}`
}

async function installNova(): Promise<string> {
  const pins = join(HERE, 'requirements.txt')
  const hash = createHash('sha256')
    .update(await readFile(pins))
    .digest('hex')
  const install = async (folder: string): Promise<void> => {
    console.log('installing Nova from PyPI')
    await run('python3', ['-m', 'pip', 'install', '--quiet', '--no-deps', '--no-compile', '-t', folder, '-r', pins])
  }
  return fillOnce(join(cacheFolder(), `nova-${hash.slice(0, 12)}`), install, console.log)
}
