// Stores built and downloaded programs in a cache folder outside the checkout. This file uses only built-in Node.js
// modules, because it also runs before `npm ci`.
import './require-node.mjs'
import { spawn } from 'node:child_process'
import { accessSync, constants } from 'node:fs'
import { mkdir, mkdtemp, open, readFile, rename, rm, stat, utimes, writeFile } from 'node:fs/promises'
import { homedir } from 'node:os'
import { basename, delimiter, dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'

const HEARTBEAT_MS = 2_000
const STALE_MS = 20_000

/** @returns {string} the cache folder, which all checkouts share */
export function cacheFolder() {
  const { NODEROLL_CACHE, XDG_CACHE_HOME } = process.env
  return NODEROLL_CACHE || join(XDG_CACHE_HOME || join(homedir(), '.cache'), 'noderoll')
}

/** @param {string} path */
export async function exists(path) {
  return await stat(path).then(
    () => true,
    () => false,
  )
}

/**
 * Creates a cache folder once, even if several processes need it at the same time. `fill` writes to a temporary folder,
 * which is renamed after success. So a cache folder is always complete.
 * @param {string} folder
 * @param {(unfinished: string) => Promise<void>} fill
 * @param {(line: string) => void} log
 */
export async function fillOnce(folder, fill, log) {
  await mkdir(dirname(folder), { recursive: true })
  while (!(await exists(folder))) {
    const release = await tryLock(`${folder}.lock`, log)
    if (!release) {
      await sleep(500)
      continue
    }
    try {
      if (!(await exists(folder))) await fillAndRename(folder, fill)
    } finally {
      await release()
    }
  }
  return folder
}

/**
 * @param {string} folder
 * @param {(unfinished: string) => Promise<void>} fill
 */
async function fillAndRename(folder, fill) {
  const unfinished = await mkdtemp(join(dirname(folder), `.${basename(folder)}-`))
  try {
    await fill(unfinished)
    await rename(unfinished, folder)
  } finally {
    await rm(unfinished, { recursive: true, force: true })
  }
}

/**
 * Creates a lock file and updates its timestamp regularly. Deletes a lock file with an old timestamp, because the
 * process that created it no longer runs.
 * @param {string} path
 * @param {(line: string) => void} log
 * @returns {Promise<(() => Promise<void>) | undefined>}
 *   a function that releases the lock, or undefined if this process did not get the lock
 */
async function tryLock(path, log) {
  const token = `${process.pid} ${Math.random()}`
  const file = await open(path, 'wx').catch(nullWhen('EEXIST'))
  if (!file) {
    const untouched = Date.now() - ((await stat(path).catch(nullWhen('ENOENT')))?.mtimeMs ?? Date.now())
    if (untouched > STALE_MS) {
      log(`taking over ${path}: its holder has been gone for ${Math.round(untouched / 1000)} s`)
      await rm(path, { force: true })
    }
    return undefined
  }
  await file.writeFile(token)
  await file.close()
  const isOurs = async () => (await readFile(path, 'utf8').catch(nullWhen('ENOENT'))) === token
  // Another process may still try to delete the previous, expired lock file, and delete this new file instead. So wait,
  // then check that this file still exists.
  await sleep(200)
  if (!(await isOurs())) return undefined
  const heartbeat = setInterval(() => utimes(path, new Date(), new Date()).catch(() => undefined), HEARTBEAT_MS)
  return async () => {
    clearInterval(heartbeat)
    if (await isOurs()) await rm(path, { force: true })
  }
}

/** @param {string} code */
function nullWhen(code) {
  return (/** @type {NodeJS.ErrnoException} */ error) => {
    if (error.code === code) return null
    throw error
  }
}

/**
 * Runs a program and resolves with its output. If the program fails, rejects with the last lines of its error output.
 * @param {string} program
 * @param {string[]} args
 * @param {{ cwd?: string, env?: NodeJS.ProcessEnv }} [options]
 * @returns {Promise<string>}
 */
export function run(program, args, options = {}) {
  return new Promise((resolve, reject) => {
    const child = spawn(program, args, { ...options, stdio: ['ignore', 'pipe', 'pipe'] })
    const stopChild = () => child.kill('SIGKILL')
    process.once('exit', stopChild)
    let stdout = ''
    let stderr = ''
    child.stdout.on('data', (chunk) => (stdout += chunk))
    child.stderr.on('data', (chunk) => (stderr += chunk))
    child.on('error', reject)
    child.on('close', (code, signal) => {
      process.removeListener('exit', stopChild)
      if (code === 0) return resolve(stdout.trim())
      const said = (stderr || stdout).trim().split('\n').slice(-8).join('\n')
      reject(new Error(`${program} ${args[0]} failed (${signal ?? code}): ${said}`))
    })
  })
}

/**
 * Installs a PyPI package into an empty folder. PyPI also works in networks that block other download sites.
 * @param {string} name
 * @param {string} version
 * @param {string} folder
 * @param {(line: string) => void} log
 * @param {readonly string[]} hashes pip accepts only a file with one of these SHA-256 hashes
 */
export async function pipInstall(name, version, folder, log, hashes) {
  log(`installing ${name} ${version} from PyPI`)
  const args = ['-m', 'pip', 'install', '--quiet', '--disable-pip-version-check', '--no-input', '--no-deps']
  // pip takes hashes only from a file.
  const file = join(folder, 'requirements.txt')
  await mkdir(folder, { recursive: true })
  await writeFile(file, [`${name}==${version}`, ...hashes.map((hash) => `--hash=sha256:${hash}`)].join(' '))
  await run('python3', [...args, '--require-hashes', '--target', folder, '--requirement', file])
}

/**
 * Installs a PyPI package with its dependencies once, and returns the environment variables to use it.
 * @param {string} name
 * @param {string} version
 * @param {(line: string) => void} log
 * @returns {Promise<NodeJS.ProcessEnv>}
 */
export async function pythonPackage(name, version, log) {
  const args = ['-m', 'pip', 'install', '--quiet', '--disable-pip-version-check', '--no-input']
  const fill = async (/** @type {string} */ folder) => {
    log(`installing ${name} ${version} from PyPI`)
    await run('python3', [...args, '--target', folder, `${name}==${version}`])
  }
  const folder = await fillOnce(join(cacheFolder(), `${name}-${version}`), fill, log)
  return { ...process.env, PYTHONPATH: folder }
}

/** @param {readonly string[]} programs */
export function onPath(programs) {
  const folders = (process.env.PATH ?? '').split(delimiter)
  return programs.flatMap((name) => folders.map((folder) => join(folder, name))).find(isExecutable)
}

/** @param {string} path */
export function isExecutable(path) {
  try {
    accessSync(path, constants.X_OK)
    return true
  } catch {
    return false
  }
}
