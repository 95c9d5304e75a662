import { execFile } from 'node:child_process'
import { hash } from 'node:crypto'
import { statSync } from 'node:fs'
import { mkdtempDisposable, readFile, rename } from 'node:fs/promises'
import { delimiter, isAbsolute, join } from 'node:path'
import { promisify } from 'node:util'
import { NoderollError } from '../client/noderoll-error.ts'
import type { Variables } from '../client/setting.ts'
import { createPrivateFolder } from './state-folder.ts'

type Checksums = Readonly<Record<string, string>>

const VERSION = '1.9.1'
/** The SHA-256 of each archive of this version. A mirror could change `checksums.txt` together with an archive. */
const CHECKSUMS: Checksums = {
  darwin_amd64: '48cdd6c84c56e27ae8e4d9a47052b89289a9c552dee029b49dd312c6fb72873f',
  darwin_arm64: '41e0425378fcb4fb5766340b97435e20fe47bbff2d7bf644ec2d51f7662b7c56',
  linux_amd64: '09a0326a51db84d02735e53542b9ebd8c4758daf47482a9ab0abce15844e60d5',
  linux_arm64: '6c57c352d52fc3df34412376fd9ba6f74b7e3ace8e426e6cba8600156d36a145',
}
const PLATFORM = `${process.platform}_${process.arch === 'x64' ? 'amd64' : process.arch}`
const RELEASES = 'https://github.com/temporalio/cli/releases/download'
const SILENCE_MS = 30_000
const HOW_TO_INSTALL =
  'install it from https://temporal.io/setup, or set TEMPORAL_CLI to its path. With Homebrew, run: brew install temporal'

/** Returns the path of the Temporal CLI. If it is missing and the user agrees, downloads it to the state folder. */
export async function temporalProgram(
  folder: string,
  env: Variables,
  agrees: (question: string) => Promise<boolean>,
  checksums: Checksums = CHECKSUMS,
): Promise<string> {
  if (env.TEMPORAL_CLI) return env.TEMPORAL_CLI
  const own = join(folder, 'bin')
  const folders = [own, ...(env.PATH ?? '').split(delimiter).filter(isAbsolute)]
  const found = folders.map((one) => join(one, 'temporal')).find(isProgram)
  if (found !== undefined) return found
  const question = `noderoll needs the Temporal CLI. Download it from ${releaseOf(env)} to ${own}?`
  if (checksums[PLATFORM] === undefined || !(await agrees(question))) {
    throw new NoderollError('usage', `the local server needs the program temporal; ${HOW_TO_INSTALL}`)
  }
  createPrivateFolder(own)
  await downloadTemporal(own, env, checksums).catch(({ message, cause }: Error) => {
    throw new NoderollError('unreachable', `${message}; ${HOW_TO_INSTALL}`, { cause })
  })
  return join(own, 'temporal')
}

/**
 * Puts Temporal's own build of the CLI into a folder. `answerMs` limits the waits for a connection and a response.
 * @public The installer of the demo uses it, too.
 */
export async function downloadTemporal(
  folder: string,
  env: Variables,
  checksums: Checksums = CHECKSUMS,
  answerMs: number = SILENCE_MS,
): Promise<void> {
  const release = releaseOf(env)
  await install(release, checksums[PLATFORM], folder, answerMs).catch((error: Error) => {
    const why = error.cause instanceof Error ? error.cause.message : error.message
    throw new Error(`could not download the Temporal CLI from ${release}: ${why}`, { cause: error })
  })
}

function releaseOf(env: Variables): string {
  return `${env.NODEROLL_TEMPORAL_RELEASES || RELEASES}/v${VERSION}`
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
async function install(release: string, checksum: string | undefined, folder: string, answerMs: number): Promise<void> {
  const name = `temporal_cli_${VERSION}_${PLATFORM}.tar.gz`
  const { downloadTo } = await import('../http/download.ts')
  await using unfinished = await mkdtempDisposable(join(folder, 'download-'))
  const archive = join(unfinished.path, name)
  const status = await downloadTo(archive, `${release}/${name}`, { connectMs: answerMs, silenceMs: answerMs })
  if (status !== 200) throw new Error(`the server returned ${status}`)
  if (hash('sha256', await readFile(archive)) !== checksum) throw new Error(`${name} does not match its checksum`)
  await promisify(execFile)('tar', ['-xzof', name, 'temporal'], { cwd: unfinished.path })
  await rename(join(unfinished.path, 'temporal'), join(folder, 'temporal'))
}
