import type { z } from 'zod'
import type { Machine, Size } from '../../core/model/machine.ts'
import { asForeign } from '../../core/text/commands-in-text.ts'
import { unlessAborted } from '../../ports/deadline.ts'
import { PortError } from '../../ports/errors.ts'
import type {
  Listing,
  MachineChange,
  Machines,
  Operation,
  OperationState,
  Power,
  Resize,
} from '../../ports/machines.ts'
import { SimulatedClient } from './client.ts'
import {
  affinityGroupsAnswer,
  machineAnswer,
  machinesAnswer,
  offeringsAnswer,
  operationAnswer,
  type SimulatedOptions,
  startedAnswer,
} from './schema.ts'

/** The offerings and affinity groups that exist in the simulated cloud. */
type Choices = z.output<typeof offeringsAnswer> & z.output<typeof affinityGroupsAnswer>

/** How long to cache the offerings and affinity groups, so that noderoll does not read them again for each machine. */
const CHOICES_MS = 1_000

export class SimulatedMachines implements Machines, Power, Resize {
  readonly power: Power = this
  readonly resize: Resize = this
  readonly #client: SimulatedClient
  readonly #cluster: string
  readonly #path: string
  #choices: Promise<Choices> | null = null

  constructor({ url, cluster }: SimulatedOptions) {
    this.#client = new SimulatedClient(url)
    this.#cluster = cluster
    this.#path = `/clusters/${encodeURIComponent(cluster)}`
  }

  async list(signal: AbortSignal): Promise<Listing> {
    const { machines } = await this.#client.call(`${this.#path}/machines`, machinesAnswer, { signal })
    return { machines: machines.map(({ cluster, ...machine }) => machine), groups: [] }
  }

  async get(id: string, signal: AbortSignal): Promise<Machine | null> {
    const answer = await orNull(this.#client.call(machinePath(id), machineAnswer, { signal }))
    if (answer === null || answer.cluster !== this.#cluster) return null
    const { cluster, ...machine } = answer
    return machine
  }

  async sizeOf(_: Machine, offering: string, signal: AbortSignal): Promise<Size | null> {
    const found = (await this.#sharedChoices(signal)).offerings.find(({ name }) => name === offering)
    return found === undefined ? null : { cpu: found.cpu ?? null, memoryMiB: found.memoryMiB ?? null }
  }

  async refusals({ machine, wants }: MachineChange, signal: AbortSignal): Promise<string[]> {
    const { offerings, affinityGroups } = await this.#sharedChoices(signal)
    const reasons: string[] = []
    if (wants.offering !== null && !offerings.some(({ name }) => name === wants.offering))
      reasons.push(`there is no offering ${wants.offering}`)
    const { name, rootDiskGiB: has, rootDiskFixed } = machine
    if (wants.rootDiskGiB !== null && has !== null && wants.rootDiskGiB !== has) {
      if (rootDiskFixed !== null) reasons.push(`the root disk of ${name} cannot change size: ${rootDiskFixed}`)
      else if (wants.rootDiskGiB < has)
        reasons.push(`the root disk of ${name} has ${has} GiB and cannot shrink to ${wants.rootDiskGiB} GiB`)
    }
    for (const wanted of wants.affinityGroups ?? []) {
      const group = affinityGroups.find((one) => one.name === wanted)
      if (group === undefined) reasons.push(`there is no affinity group ${wanted}`)
      else if (group.explicitDedication)
        reasons.push(`affinity group ${wanted} reserves dedicated hardware, so noderoll cannot set it`)
    }
    return reasons
  }

  async clusterOperation(signal: AbortSignal): Promise<string | null> {
    return (await this.#client.call(this.#path, startedAnswer, { signal })).operation
  }

  stop(id: string, signal: AbortSignal): Promise<Operation> {
    return this.#change(`${machinePath(id)}/stop`, signal)
  }

  start(id: string, signal: AbortSignal): Promise<Operation> {
    return this.#change(`${machinePath(id)}/start`, signal)
  }

  setOffering(id: string, offering: string, signal: AbortSignal): Promise<Operation> {
    return this.#change(`${machinePath(id)}/offering`, signal, { offering })
  }

  growRootDisk(id: string, sizeGiB: number, signal: AbortSignal): Promise<Operation> {
    return this.#change(`${machinePath(id)}/root-disk`, signal, { sizeGiB })
  }

  async setAffinityGroups(id: string, names: readonly string[], signal: AbortSignal): Promise<Operation> {
    // The request replaces all affinity groups of the machine. So also send its groups for dedicated hardware.
    const machine = await this.get(id, signal)
    if (machine === null) throw new PortError('notFound', `there is no machine ${id} in cluster ${this.#cluster}`)
    const kept = machine.affinityGroups.filter((group) => group.explicitDedication).map((group) => group.name)
    const body = { names: [...new Set([...kept, ...names])] }
    return this.#change(`${machinePath(id)}/affinity-groups`, signal, body)
  }

  async operation(operation: string, signal: AbortSignal): Promise<OperationState> {
    const path = `/operations/${encodeURIComponent(operation)}`
    const answer = await orNull(this.#client.call(path, operationAnswer, { signal }))
    if (answer === null) return { kind: 'forgotten', why: `the cloud has no record of operation ${operation}` }
    if (answer.state === 'running' || answer.state === 'done') return { kind: answer.state }
    return { kind: answer.state, why: asForeign(answer.why ?? 'the cloud reported no reason') }
  }

  async #change(path: string, signal: AbortSignal, body?: object): Promise<Operation> {
    const method = body === undefined ? 'POST' : 'PUT'
    return (await this.#client.call(path, startedAnswer, { method, body, signal })).operation
  }

  /** All callers share one read. It has its own signal, so it continues if one of its callers aborts. */
  #sharedChoices(signal: AbortSignal): Promise<Choices> {
    if (this.#choices === null) {
      const forget = () => {
        this.#choices = null
      }
      this.#choices = this.#readChoices(new AbortController().signal)
      this.#choices.then(() => setTimeout(forget, CHOICES_MS).unref(), forget)
    }
    return unlessAborted(this.#choices, signal)
  }

  async #readChoices(signal: AbortSignal): Promise<Choices> {
    const [offerings, groups] = await Promise.all([
      this.#client.call('/offerings', offeringsAnswer, { signal }),
      this.#client.call('/affinity-groups', affinityGroupsAnswer, { signal }),
    ])
    return { ...offerings, ...groups }
  }
}

function machinePath(id: string): string {
  return `/machines/${encodeURIComponent(id)}`
}

/** Returns null if the requested object does not exist. */
async function orNull<T>(answer: Promise<T>): Promise<T | null> {
  try {
    return await answer
  } catch (error) {
    if (error instanceof PortError && error.kind === 'notFound') return null
    throw error
  }
}
