import type { AffinityGroup } from '../../src/core/model/machine.ts'
import { Changes, type Unsubscribe } from '../changes.ts'
import { LocalServer } from '../local-server.ts'
import { CloudOperations } from './cloud-operations.ts'
import { CloudRequests, type RequestHook } from './cloud-requests.ts'
import { judge } from './cloud-rules.ts'
import {
  type Act,
  type CloudOperation,
  type CloudState,
  NO_DELAYS,
  SIMULATED_OFFERINGS,
  type SimulatedApiServer,
  type SimulatedDelays,
  type SimulatedEtcdMember,
  type SimulatedMachine,
  type SimulatedOffering,
} from './cloud-state.ts'
import { FaultList, type RequestMatch } from './faults.ts'
import { type NewMachine, newMachine } from './new-machine.ts'
import { RequestLog } from './request-log.ts'

export interface SimulatedCloudOptions {
  readonly offerings?: readonly SimulatedOffering[]
  readonly affinityGroups?: readonly AffinityGroup[]
  readonly delays?: Partial<SimulatedDelays>
}

/**
 * A simulated cloud with an HTTP and JSON API on 127.0.0.1.
 *
 *     GET  /offerings                        GET  /machines/:id
 *     GET  /affinity-groups                  POST /machines/:id/stop | start
 *     GET  /clusters/:name                   PUT  /machines/:id/offering          {offering}
 *     GET  /clusters/:name/machines          PUT  /machines/:id/root-disk         {sizeGiB}
 *     GET  /clusters/:name/etcd/members      PUT  /machines/:id/affinity-groups   {names}
 *     POST /clusters/:name/etcd/leader       {to}
 *     GET  /operations/:id                   GET  /machines/:id/etcd/health | etcd/status | apiserver/readyz
 *
 * A request to change a machine returns 202 `{operation: id}`, or 200 `{operation: null}` if there is nothing to do. An
 * error returns `{code, message}`.
 */
export class SimulatedCloud {
  readonly state: CloudState
  readonly faults = new FaultList()
  readonly log = new RequestLog()
  /** Sends an event after every change of a machine. */
  readonly machineChanges = new Changes<SimulatedMachine>()
  readonly #operations: CloudOperations
  readonly #requests: CloudRequests
  readonly #server: LocalServer
  #url: string | null = null
  #machines = 0

  constructor(options: SimulatedCloudOptions = {}) {
    this.state = {
      offerings: [...(options.offerings ?? SIMULATED_OFFERINGS)],
      affinityGroups: [...(options.affinityGroups ?? [])],
      clusters: {},
      machines: {},
      operations: {},
      delays: { ...NO_DELAYS, ...options.delays },
    }
    this.#operations = new CloudOperations(this.state, (machine) => this.machineChanges.emit(machine))
    this.#requests = new CloudRequests(this.state, this.#operations, this.faults, this.log)
    this.#server = new LocalServer((request, response) => this.#requests.handle(request, response))
  }

  async start(): Promise<void> {
    this.#url = await this.#server.start()
  }

  async close(): Promise<void> {
    this.#operations.close()
    await this.#server.close()
  }

  get url(): string {
    if (this.#url === null) throw new Error('The simulated cloud has not been started')
    return this.#url
  }

  addMachine(wanted: NewMachine): SimulatedMachine {
    this.state.clusters[wanted.cluster] ??= {
      name: wanted.cluster,
      operation: null,
      etcdLeader: null,
      etcdTerm: 1,
      etcdIndex: 10_000,
    }
    this.#machines += 1
    const machine = newMachine(wanted, this.#machines, this.state)
    this.state.machines[machine.id] = machine
    this.machineChanges.emit(machine)
    return machine
  }

  /** Deletes a machine without an HTTP request. Its Node object remains, unless `nodeEndsWithMachine` is set. */
  removeMachine(nameOrId: string): void {
    const machine = this.machine(nameOrId)
    delete this.state.machines[machine.id]
    machine.power = 'stopped'
    machine.upSince = null
    this.machineChanges.emit(machine)
  }

  /** Finds a machine by name or id. Throws if the machine does not exist. */
  machine(nameOrId: string): SimulatedMachine {
    const found =
      this.state.machines[nameOrId] ?? Object.values(this.state.machines).find(({ name }) => name === nameOrId)
    if (found === undefined) throw new Error(`The simulated cloud has no machine ${nameOrId}`)
    return found
  }

  machinesOf(cluster: string): SimulatedMachine[] {
    return Object.values(this.state.machines).filter((machine) => machine.cluster === cluster)
  }

  /**
   * Changes a machine without an HTTP request, so the request log does not contain the change. Returns null if there is
   * nothing to change. Throws if the cloud refuses the change.
   */
  act(nameOrId: string, act: Act): CloudOperation | null {
    const machine = this.machine(nameOrId)
    const verdict = judge(this.state, machine, act)
    if (verdict.kind === 'refused') throw new Error(verdict.message)
    return verdict.kind === 'nothingToDo' ? null : this.#operations.begin(machine, act, null, () => undefined)
  }

  /** Simulates a power failure: the machine is off immediately, without a clean shutdown. */
  crash(nameOrId: string): void {
    const machine = this.machine(nameOrId)
    machine.power = 'stopped'
    machine.upSince = null
    this.machineChanges.emit(machine)
  }

  /** Ends an operation now, even if a fault would keep the operation in progress. */
  finishOperation(id: string): void {
    this.#operations.finish(id)
  }

  /** Changes the state of an etcd member, for example to make it unhealthy. */
  scriptEtcd(nameOrId: string, oddity: Partial<Omit<SimulatedEtcdMember, 'id'>>): void {
    const machine = this.machine(nameOrId)
    if (machine.etcd === null) throw new Error(`${machine.name} runs no etcd`)
    Object.assign(machine.etcd, oddity)
  }

  /** Changes the `/readyz` response of the API server on this machine. */
  scriptApiServer(nameOrId: string, oddity: Partial<SimulatedApiServer>): void {
    const machine = this.machine(nameOrId)
    if (machine.apiServer === null) throw new Error(`${machine.name} runs no API server`)
    Object.assign(machine.apiServer, oddity)
  }

  setClusterOperation(cluster: string, words: string | null): void {
    const found = this.state.clusters[cluster]
    if (found === undefined) throw new Error(`The simulated cloud has no cluster ${cluster}`)
    found.operation = words
  }

  /**
   * Runs `hook` for every matching request. The request waits until the hook has finished.
   * With `arrival`, the hook runs before the cloud processes the request. With `answer` (the default), the hook runs
   * just before the response.
   */
  onRequest(match: RequestMatch, hook: RequestHook, at: 'arrival' | 'answer' = 'answer'): Unsubscribe {
    return this.#requests.addHook(match, hook, at)
  }

  /** Resolves when `condition` is true for the machine. Checks the condition after every change of any machine. */
  untilMachine(
    nameOrId: string,
    what: string,
    condition: (machine: SimulatedMachine) => boolean,
    timeoutMs = 10_000,
  ): Promise<void> {
    const machine = this.machine(nameOrId)
    return this.machineChanges.until(`${machine.name} ${what}`, () => condition(machine), timeoutMs)
  }
}
