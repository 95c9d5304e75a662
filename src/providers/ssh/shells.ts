import type { Login, Shell, Shells } from '../../ports/shell.ts'
import type { SshEnvironment } from './environment.ts'
import { type Host, readHosts } from './inventory.ts'
import { sshOptions } from './options.ts'
import { SshClient } from './ssh-client.ts'

export function shellOf(ssh: SshClient, host: Host): Shell {
  return {
    name: host.name,
    address: host.address,
    read: (script, args, signal) => ssh.read(host, script, args, signal),
  }
}

/** Reaches machines of other providers. */
export function sshShells({ user, jump }: Login, environment: SshEnvironment): Shells {
  const ssh = new SshClient(environment)
  return async (masters) => (await readHosts(sshOptions.parse({ masters, user, jump }))).map((one) => shellOf(ssh, one))
}
