import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { SimulatedCloud } from '../../../simulation/cloud/cloud.ts'
import type { SimulatedMachine } from '../../../simulation/cloud/cloud-state.ts'
import { jsonBody, LocalServer, sendJson } from '../../../simulation/local-server.ts'
import type { DescribedMachine, ProgramAnswer, ProgramChange, ProgramRequest } from '../../../src/ports/program.ts'
import { CLUSTER } from './host-cloud.ts'

/** A driver of the provider `program` for a cloud of hosts. This process owns the hosts, so the program calls it. */
export class HostDriver {
  readonly program: string
  /** While a machine has its name in this set, it stays off. */
  readonly keptOff = new Set<string>()
  readonly #cloud: SimulatedCloud
  readonly #server = new LocalServer(async (request, response) => {
    const answer = this.#answer(request.url?.slice(1), (await jsonBody(request)) as ProgramRequest)
    sendJson(response, 200, { version: 1, ...answer })
  })

  private constructor(cloud: SimulatedCloud, program: string) {
    this.#cloud = cloud
    this.program = program
  }

  static async start(cloud: SimulatedCloud, folder: string): Promise<HostDriver> {
    const driver = new HostDriver(cloud, join(folder, 'driver'))
    const call = `fetch('${await driver.#server.start()}/' + process.argv[2], { method: 'POST', body: require('fs').readFileSync(0) })`
    const script = `#!${process.execPath}\n${call}.then((answer) => answer.text()).then(console.log)\n`
    await writeFile(driver.program, script, { mode: 0o755 })
    return driver
  }

  close(): Promise<void> {
    return this.#server.close()
  }

  #answer(verb: string | undefined, { id, change = {} }: ProgramRequest): ProgramAnswer {
    const machines = this.#cloud.machinesOf(CLUSTER).filter((machine) => id === undefined || machine.id === id)
    if (verb === 'describe') return { machines: machines.map((machine) => this.#describe(machine, change)) }
    const { name, operation } = this.#cloud.machine(id ?? '')
    if (operation !== null || (verb === 'start' && this.keptOff.has(name)))
      return { error: { kind: 'notNow', message: `${name} is locked` } }
    if (verb === 'stop' || verb === 'start') this.#cloud.act(name, { kind: verb })
    else this.#cloud.act(name, { kind: 'setOffering', offering: change.offering ?? '' })
    return {}
  }

  #describe({ id, name, providerId, power, offering }: SimulatedMachine, change: ProgramChange): DescribedMachine {
    const newSize = change.offering === undefined ? null : this.#sizeOf(change.offering)
    return { id, name, providerId, power, offering, ...this.#sizeOf(offering), newSize }
  }

  #sizeOf(offering: string): { cpu: number; memoryMiB: number } {
    const size = this.#cloud.state.offerings.find(({ name }) => name === offering)
    if (size === undefined) throw new Error(`the cloud has no offering ${offering}`)
    return { cpu: size.cpu, memoryMiB: size.memoryMiB }
  }
}
