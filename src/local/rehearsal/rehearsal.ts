import { setTimeout as sleep } from 'node:timers/promises'
import { hasOffering, type Machine, sayPower } from '../../core/model/machine.ts'
import { sizeInName } from '../../core/program/size-name.ts'
import { type Deadline, unlessAborted } from '../../ports/deadline.ts'
import { PortError, portErrorKind } from '../../ports/errors.ts'
import type { DescribedMachine, ProgramAnswer, ProgramChange } from '../../ports/program.ts'
import type { About, Driver } from '../../providers/program/driver.ts'
import { changeOf, toMachine, whyNoSize } from '../../providers/program/machine.ts'
import { hasResult, LAG_MS, type Sent } from '../../providers/program/machines.ts'

const PAUSE_MS = 1_000
/** The restore stops a VM right after its start, and a guest that is still booting misses the power button. */
const STOP_AGAIN_MS = 15_000

export interface Wanted {
  readonly offering: string
  readonly rootDiskGiB?: number
}

/** Calls a driver for one VM. Each method throws at the first answer that breaks the contract. */
export class Rehearsal {
  readonly #driver: Driver
  readonly #id: string
  readonly #say: (line: string) => void
  #identity: string | undefined

  constructor(driver: Driver, id: string, say: (line: string) => void) {
    this.#driver = driver
    this.#id = id
    this.#say = say
  }

  /** Changes nothing. Returns the VM if the rehearsal can begin. */
  async inspect(wanted: Wanted, signal: Deadline): Promise<Machine> {
    await this.#mustKnowId(signal)
    const { machine } = await this.#read(signal)
    if (machine.power !== 'running' || machine.operation !== null)
      throw new Error(`${sayState(machine)}. The rehearsal needs a running VM that is not busy`)
    if (hasOffering(machine, wanted.offering)) throw new Error(`${sayState(machine)}. Choose another --offering`)
    if (wanted.rootDiskGiB && wanted.rootDiskGiB <= (machine.rootDiskGiB ?? Infinity))
      throw new Error(
        `${machine.rootDiskFixed ?? `the root disk already has ${machine.rootDiskGiB} GiB`}. Remove --root-disk-gib`,
      )
    const change = changeOf(machine, wanted)
    const { described } = await this.#read(signal, { change })
    for (const warning of described.warnings ?? []) this.#say(`warning: ${warning}`)
    const refusal = whyNoSize(described, change) ?? described.refusals?.join('. ')
    if (refusal) throw new Error(`a plan would refuse this change: ${refusal}`)
    return machine
  }

  async resize({ offering, rootDiskGiB }: Wanted, signal: Deadline): Promise<void> {
    await this.#twice('stop', {}, signal)
    await this.#mustBeListed(signal)
    await this.#twice('resize', toSize(offering), signal)
    if (rootDiskGiB) await this.#twice('resize', { rootDiskGiB }, signal)
    mustRunWith(await this.#twice('start', {}, signal), offering)
  }

  /** A rollout never resizes a running VM, but a colleague can. Returns false if the driver makes no such change. */
  async checkPendingSize(running: string, pending: string, signal: Deadline): Promise<boolean> {
    this.#say(`resize to ${pending} while the VM runs: describe must still report ${running}`)
    try {
      await this.#driver.call('resize', { id: this.#id, change: toSize(pending) }, signal)
    } catch (error) {
      if (!(error instanceof PortError)) throw error
      this.#say(`  ${error.message}`)
      return false
    }
    await pause(signal)
    const machine = await this.#settled(signal)
    if (hasOffering(machine, running)) return true
    throw new Error(
      `describe reports the pending size ${machine.offering}, so a rollout would skip such a VM. Report what it runs with. If the platform has really changed the running VM, add --hot-plug`,
    )
  }

  /** Sends the old size even if `describe` shows it, because the driver may report that wrongly. */
  async restore(offering: string, signal: Deadline): Promise<void> {
    if ((await this.#settled(signal)).power === 'running') await this.#act('stop', {}, signal)
    // With the wrong size, the VM should still run.
    await this.#act('resize', toSize(offering), signal).catch((error: Error) => this.#say(`  ${error.message}`))
    mustRunWith(await this.#act('start', {}, signal), offering)
  }

  /** The last resort. It needs no `describe`, which may be the faulty verb. */
  async startUnchecked(signal: Deadline): Promise<void> {
    this.#say('start, without a check of its result')
    await this.#driver.call('start', { id: this.#id }, signal)
  }

  async #twice(verb: Sent['verb'], change: ProgramChange, signal: Deadline): Promise<Machine> {
    const first = await this.#act(verb, change, signal)
    try {
      const second = await this.#act(verb, change, signal)
      if (sayState(first) !== sayState(second)) throw new Error(sayState(second))
      return second
    } catch (error) {
      signal.throwIfAborted()
      throw new Error(`a repeated ${verb} must succeed and change nothing, but ${(error as Error).message}`)
    }
  }

  /** Waits until `describe` shows the result. */
  async #act(verb: Sent['verb'], change: ProgramChange, signal: Deadline): Promise<Machine> {
    const about = { id: this.#id, ...(verb === 'resize' && { change }) }
    this.#say(`${verb} ${JSON.stringify(about)}`)
    const { operation } = await this.#call(verb, about, signal)
    for (const sentAt = performance.now(); ; await pause(signal)) {
      const { machine, operationError } = await this.#read(signal, operation ? { operation } : {})
      if (operationError?.kind === 'notNow') return pause(signal).then(() => this.#act(verb, change, signal))
      if (operationError) throw new Error(`${verb} has failed: ${operationError.message} (${operationError.kind})`)
      if (isChanging(machine)) continue
      if (hasResult(machine, { verb, wants: change })) return machine
      if (verb === 'stop' && performance.now() - sentAt > STOP_AGAIN_MS) return this.#act(verb, change, signal)
      if (verb !== 'stop' && performance.now() - sentAt > LAG_MS)
        throw new Error(`describe shows no result ${LAG_MS / 1000} s after ${verb}: ${sayState(machine)}`)
    }
  }

  async #settled(signal: Deadline): Promise<Machine> {
    for (; ; await pause(signal)) {
      const { machine } = await this.#read(signal)
      if (!isChanging(machine)) return machine
    }
  }

  async #list(signal: Deadline): Promise<readonly DescribedMachine[]> {
    this.#say('describe')
    return (await this.#call('describe', {}, signal)).machines ?? []
  }

  async #mustKnowId(signal: Deadline): Promise<void> {
    const machines = await this.#list(signal)
    if (machines.some(({ id }) => id === this.#id)) return
    const meant = machines.flatMap(({ id, name }) => (name === this.#id ? `--id ${id}` : []))
    if (meant.length > 0) throw new Error(`${this.#id} is the name of a VM, not its id; use ${meant.join(' or ')}`)
    throw new Error(`the driver lists no VM with the id ${this.#id}; correct --id. It lists ${sayListed(machines)}`)
  }

  async #mustBeListed(signal: Deadline): Promise<void> {
    const machines = await this.#list(signal)
    if (machines.some(({ id }) => id === this.#id)) return
    throw new Error(
      `describe must list the id ${this.#id}, also while that VM is stopped. It lists ${sayListed(machines)}`,
    )
  }

  async #read(
    signal: Deadline,
    about: About = {},
  ): Promise<ProgramAnswer & { machine: Machine; described: DescribedMachine }> {
    const answer = await this.#call('describe', { id: this.#id, ...about }, signal)
    const [described, other] = answer.machines ?? []
    if (described?.id !== this.#id || other) throw new Error('describe with an id must return exactly that machine')
    const machine = toMachine(described)
    this.#identity ??= machine.id
    if (machine.id !== this.#identity) throw new Error('describe must always return the same systemUuid for one VM')
    this.#say(`  ${sayState(machine)}`)
    return { ...answer, machine, described }
  }

  async #call(verb: Sent['verb'] | 'describe', about: About, signal: Deadline): Promise<ProgramAnswer> {
    for (; ; await pause(signal)) {
      try {
        return await this.#driver.call(verb, about, signal)
      } catch (error) {
        if (portErrorKind(error) !== 'throttled') throw error
        this.#say(`  waiting: ${(error as Error).message}`)
      }
    }
  }
}

function sayListed(machines: readonly DescribedMachine[]): string {
  return machines.map(({ id, name }) => `${id} (${name})`).join(', ') || 'nothing'
}

function toSize(offering: string): ProgramChange {
  return { offering, ...sizeInName(offering) }
}

function mustRunWith(machine: Machine, offering: string): void {
  if (!hasOffering(machine, offering)) throw new Error(`${sayState(machine)}, but it should have ${offering}`)
}

function isChanging({ operation, power }: Machine): boolean {
  return operation !== null || (power !== 'running' && power !== 'stopped')
}

function sayState(machine: Machine): string {
  const { name, offering, rootDiskGiB, operation } = machine
  const details = [offering, rootDiskGiB && `root disk ${rootDiskGiB} GiB`, operation && `busy: ${operation}`]
  return `${sayPower(name, machine)} (${details.filter(Boolean).join(', ')})`
}

function pause(signal: Deadline): Promise<void> {
  return unlessAborted(sleep(PAUSE_MS), signal)
}
