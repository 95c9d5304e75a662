import { Readable } from 'node:stream'
import { onTestFinished, vi } from 'vitest'
import * as hostScripts from '../../../src/providers/ssh/host-scripts.ts'
import { REBOOT, REBOOT_SIGNAL } from '../../../src/providers/ssh/reboot-scripts.ts'
import { SERVICES_AND_MOUNTS } from '../../../src/providers/ssh/services-and-mounts.ts'
import { SshClient } from '../../../src/providers/ssh/ssh-client.ts'
import { CHECK, INSTALL, START, STATE } from '../../../src/providers/ssh/tasks/scripts.ts'
import { ACCEPT, CONFIRM, UPDATE } from '../../../src/providers/ssh/update-scripts.ts'
import { readManifest, sha256 } from '../../../src/providers/ssh/wanted-service.ts'
import { StandInHost } from '../../support/ssh/stand-in-hosts.ts'

const { READ, VERSIONS, STORE, PREPARE, SUMS } = hostScripts
const INHERITED = { SERVICES_AND_MOUNTS, VERSIONS, REBOOT, REBOOT_SIGNAL, CHECK, INSTALL, START, STATE }

export const SERVICE = 'runtime'

/** A stand-in host that also runs one service, which a release can update. */
export class ServiceHost extends StandInHost {
  override readonly name: string
  restarts = 0
  #manifest = ''

  constructor(name: string, number: number) {
    super(number)
    this.name = name
    this.ids = { ...this.ids, address: `127.0.1.${number}` }
  }

  execute(script: string, args: readonly string[], input: Readable | string | undefined): string {
    if (input instanceof Readable) input.destroy()
    if (script === PREPARE) this.#manifest = String(input)
    if (script === UPDATE) this.restarts++
    if ([STORE, PREPARE, UPDATE, ACCEPT, CONFIRM].includes(script)) return ''
    const [firstLine = ''] = this.#manifest.split('\n')
    const files = readManifest(firstLine).flatMap((service) => service.files)
    const unit = `Id=${SERVICE}.service\nLoadState=loaded\nActiveState=active\nSubState=running\nInvocationID=${this.restarts}`
    if (script === hostScripts.CHECK) return unit
    if (script === SUMS) return args.map((path) => files.find((file) => file.path === path)?.sha256).join('\n')
    if (script === READ) {
      const prepared = [`manifest ${firstLine}`, ...files.map((file) => `stored ${file.sha256}`)]
      const installed = [
        `started ${SERVICE} ${this.restarts} ${sha256(this.#manifest)}`,
        ...files.flatMap(({ path, mode, owner }, at) => [`file ${path} 1:${at}:0:0 ${mode} ${owner}`, `uses 1:${at}`]),
      ]
      return [this.answer('READ', args), unit, ...prepared, ...(this.restarts > 0 ? installed : [])].join('\n')
    }
    const name = (Object.keys(INHERITED) as (keyof typeof INHERITED)[]).find((one) => INHERITED[one] === script)
    if (name === undefined) throw new Error('a stand-in host cannot run this script')
    return this.answer(name, args)
  }
}

/** Until the test ends, these hosts answer all scripts of the provider `ssh`. It opens no connection. */
export function standInFor(names: readonly string[]): ServiceHost[] {
  const hosts = names.map((name, index) => new ServiceHost(name, index + 1))
  Object.assign(process.env, { NODEROLL_SSH_KNOWN_HOSTS: '/dev/null', NODEROLL_SSH_KEY_FILE: '/dev/null' })
  const run = vi.spyOn(SshClient.prototype, 'run').mockImplementation(async ({ name }, script, args, signal, input) => {
    signal.throwIfAborted()
    const host = hosts.find((one) => one.name === name)
    if (host === undefined) throw new Error(`there is no host ${name}`)
    return host.execute(script, args, input)
  })
  onTestFinished(() => run.mockRestore())
  return hosts
}
