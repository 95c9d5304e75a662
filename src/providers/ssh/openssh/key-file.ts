import { readFile, stat, writeFile } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { inShell } from '../../../core/text/shell-word.ts'
import type { SshFile } from '../environment.ts'
import { ask } from './program.ts'

/**
 * Returns the path of the key, or of a copy in `folder`. `ssh` refuses a key that others may read, or that has other
 * line ends. A CI system often saves it so.
 */
export async function usableKey({ path, text }: SshFile, folder: string, env: NodeJS.ProcessEnv): Promise<string> {
  const { mode, uid } = await stat(path)
  const isAccepted = text === cleaned(text) && (uid !== process.getuid?.() || (mode & 0o077) === 0)
  if (isAccepted && !(await hasOtherPublicKey(resolve(path), env))) return resolve(path)
  const copy = join(folder, 'key')
  await writeFile(copy, cleaned(text), { mode: 0o600 })
  return copy
}

/** `ssh` offers `KEY.pub` to the host, even if that file belongs to an earlier key. */
async function hasOtherPublicKey(path: string, env: NodeJS.ProcessEnv): Promise<boolean> {
  const beside = await readFile(`${path}.pub`, 'utf8').catch(() => null)
  if (beside === null) return false
  // This fails for a key with a passphrase. Such a key needs the file beside it, to choose the key of the agent.
  const own = await ask('ssh-keygen', ['-y', '-P', '', '-f', path], env).catch(() => null)
  return own !== null && !beside.includes(own.split(/\s+/)[1] ?? '')
}

/** Returns how to convert a key of PuTTY, which OpenSSH cannot read. Undefined for each other key. */
export function conversionOf(key: SshFile | null): string | undefined {
  if (!key?.text.trim().startsWith('PuTTY-User-Key-File-')) return undefined
  const converted = inShell(`${key.path}.openssh`)
  const command = `puttygen ${inShell(key.path)} -O private-openssh -o ${converted}`
  return `it has PuTTY's format. Install putty-tools, and run: ${command}. Then set NODEROLL_SSH_KEY_FILE to ${converted}`
}

export function cleaned(text: string): string {
  return `${text.trim().replaceAll('\r\n', '\n')}\n`
}
