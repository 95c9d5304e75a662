import { execFile } from 'node:child_process'
import { createHash } from 'node:crypto'
import { statSync } from 'node:fs'
import { mkdtemp, rename, rm, writeFile } from 'node:fs/promises'
import { delimiter, isAbsolute, join } from 'node:path'
import { promisify } from 'node:util'
import { NoderollError } from '../client/noderoll-error.js'
import type { Variables } from '../client/setting.js'
import { createPrivateFolder } from './state-folder.js'

const VERSION = '1.9.1'
const RELEASES = 'https://github.com/temporalio/cli/releases/download'
const SILENCE_MS = 30_000
const HOW_TO_INSTALL =
  'install it with "brew install temporal" or from https://temporal.io/setup, or set TEMPORAL_CLI to its path'

/** Returns the path of the Temporal CLI. If it is missing and the user agrees, downloads it to the state folder. */
export async function temporalProgram(
  folder: string,
  env: Variables,
  agrees: (question: string) => Promise<boolean>,
): Promise<string> {
  if (env.TEMPORAL_CLI) return env.TEMPORAL_CLI
  const own = join(folder, 'bin')
  const folders = [own, ...(env.PATH ?? '').split(delimiter).filter(isAbsolute)]
  const found = folders.map((one) => join(one, 'temporal')).find(isProgram)
  if (found !== undefined) return found
  const release = `${env.NODEROLL_TEMPORAL_RELEASES || RELEASES}/v${VERSION}`
  if (!(await agrees(`noderoll needs the Temporal CLI. Download it from ${release} to ${own}?`))) {
    throw new NoderollError('usage', `the local server needs the program temporal; ${HOW_TO_INSTALL}`)
  }
  createPrivateFolder(own)
  await install(release, own).catch((error: Error) => {
    const why = error.cause instanceof Error ? error.cause.message : error.message
    const message = `could not download the Temporal CLI from ${release}: ${why}; ${HOW_TO_INSTALL}`
    throw new NoderollError('unreachable', message, { cause: error })
  })
  return join(own, 'temporal')
}

function isProgram(path: string): boolean {
  try {
    const file = statSync(path)
    return file.isFile() && (file.mode & 0o111) !== 0
  } catch {
    // Like a shell, skip the folders of the PATH that cannot be read.
    return false
  }
}

/** The names of the files come from .goreleaser.yml in temporalio/cli. */
async function install(release: string, folder: string): Promise<void> {
  const name = `temporal_cli_${VERSION}_${process.platform}_${process.arch === 'x64' ? 'amd64' : process.arch}.tar.gz`
  const checksums = String(await download(`${release}/checksums.txt`))
  const archive = await download(`${release}/${name}`)
  if (!checksums.includes(`${createHash('sha256').update(archive).digest('hex')}  ${name}`)) {
    throw new Error(`${name} does not match its checksum`)
  }
  const unfinished = await mkdtemp(join(folder, 'download-'))
  try {
    await writeFile(join(unfinished, name), archive)
    await promisify(execFile)('tar', ['-xzof', name, 'temporal'], { cwd: unfinished })
    await rename(join(unfinished, 'temporal'), join(folder, 'temporal'))
  } finally {
    await rm(unfinished, { recursive: true, force: true })
  }
}

async function download(url: string): Promise<Buffer> {
  const [{ Agent, fetch }, { connector }, { proxyFromVariables }] = await Promise.all([
    import('undici'),
    import('../providers/http/connector.js'),
    import('../providers/http/proxy-variables.js'),
  ])
  const connect = connector((server) => ({ tls: {}, proxy: proxyFromVariables(server, process.env) }), SILENCE_MS)
  const dispatcher = new Agent({ connect, headersTimeout: SILENCE_MS, bodyTimeout: SILENCE_MS })
  try {
    const response = await fetch(url, { dispatcher })
    if (!response.ok) throw new Error(`the server returned ${response.status}`)
    return Buffer.from(await response.arrayBuffer())
  } finally {
    await dispatcher.destroy()
  }
}
