import type { Machines } from '../../ports/machines.ts'
import type { OpenShells } from '../../ports/shell.ts'
import type { Provider, Rights } from '../provider.ts'
import { readSshEnvironment, sshEnvironment } from './environment.ts'
import { sshOptions } from './options.ts'

export const ssh: Provider<Machines, typeof sshOptions> = {
  options: sshOptions,
  naming: { inventory: 'files', release: 'files' },
  environment: readSshEnvironment,
  load: async (rights) => {
    const { SshMachines } = await import('./machines.ts')
    return ({ options }) => new SshMachines(sshOptions.parse(options), sshEnvironment(process.env, rights))
  },
}

/** For the check of a control plane whose machines belong to another provider. */
export async function loadShells(rights?: Rights): Promise<OpenShells> {
  const { sshShells } = await import('./shells.ts')
  return (login) => sshShells(login, sshEnvironment(process.env, rights))
}
