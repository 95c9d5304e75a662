import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { onPath } from '../../../scripts/cache.mjs'
import { folderWith } from './folder-with.ts'

/**
 * Returns the variables of a user whose ~/.ssh/config has this text. OpenSSH ignores $HOME, so a program on the PATH
 * passes the file to it. The last lines keep it from the keys, the known hosts and the agent of this machine.
 */
export async function usersSetup(config: string): Promise<{ PATH: string }> {
  const rest = 'IdentityFile none\nIdentityAgent none\nUserKnownHostsFile /dev/null\nGlobalKnownHostsFile /dev/null'
  const folder = await folderWith({ config: `${config}\nHost *\n${rest}\n` })
  const program = `#!/bin/sh\nexec ${onPath(['ssh'])} -F ${folder}/config "$@"\n`
  await writeFile(join(folder, 'ssh'), program, { mode: 0o755 })
  return { PATH: `${folder}:${process.env.PATH}` }
}
