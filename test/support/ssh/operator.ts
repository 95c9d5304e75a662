import type { SimulatedHosts } from '../../../simulation/hosts/simulated-hosts.ts'
import { commandsFor } from '../rollout/run-commands.ts'
import { compiled } from '../run/compiled.ts'
import { usersSetup } from './users-setup.ts'

export interface Pasted {
  readonly code: number | null
  readonly text: string
}

/** Returns a function that runs one line in the shell of a person who has this spec, and a login on the hosts. */
export async function operatorOf(spec: object, hosts: SimulatedHosts): Promise<(line: string) => Promise<Pasted>> {
  const login = await usersSetup(`IdentityFile ${hosts.keyFile}\nUserKnownHostsFile ${hosts.knownHostsFile}`)
  const commands = await commandsFor(spec, login)
  const noderoll = `noderoll() { [ "$1" != run ] || set -- "$@" --yes; '${process.execPath}' '${await compiled('src/cli/main.ts')}' "$@"; }`
  return async (line) => {
    const { code, stdout, stderr } = await commands.runProgram('sh', ['-c', `${noderoll}\n${line}`])
    return { code, text: stdout + stderr }
  }
}

/** Returns the first command that has a line of its own after these words. */
export function commandAfter(words: string, { text }: Pasted): string {
  const command = /(?<=^:? +)(ssh|noderoll) .*/m.exec(text.split(words)[1] ?? '')?.[0]
  if (command === undefined) throw new Error(`there is no command after "${words}" in:\n${text}`)
  return command
}
