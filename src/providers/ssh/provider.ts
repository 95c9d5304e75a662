import type { Machines } from '../../ports/machines.js'
import type { OpenShells } from '../../ports/shell.js'
import type { Provider, Rights } from '../provider.js'
import { readSshEnvironment, sshEnvironment } from './environment.js'
import { sshOptions } from './options.js'

export const ssh: Provider<Machines, typeof sshOptions> = {
  options: sshOptions,
  naming: { inventory: 'files', release: 'files' },
  environment: readSshEnvironment,
  load: async (rights) => {
    const { SshMachines } = await import('./machines.js')
    return ({ options }) => new SshMachines(sshOptions.parse(options), sshEnvironment(process.env, rights))
  },
}

/** For the check of a control plane whose machines belong to another provider. */
export async function loadShells(rights?: Rights): Promise<OpenShells> {
  const { sshShells } = await import('./shells.js')
  return (login) => sshShells(login, sshEnvironment(process.env, rights))
}
