import { Refusal } from './errors.ts'
import { type Action, isOffered, newAction, newServer, newTypes, type Server, type ServerType } from './resources.ts'

const FIRST_ID = 4711

/** The servers of one project. The rules come from "Server Actions" in Hetzner's API reference. */
export class SimulatedProject {
  readonly servers: Server[] = []
  readonly types: ServerType[] = newTypes()
  readonly actions: Action[] = []
  readonly delays = { shutdownMs: 300, changeMs: 800, startMs: 800, bootMs: 0 }
  /** A guest misses the ACPI request for `bootMs` after a change of its type. */
  readonly #booting = new Set<Server>()
  /** These types seem available, but a change to them fails at its end. */
  readonly withoutCapacity = new Set<string>()
  #events: { readonly atMs: number; readonly happen: () => void }[] = []
  #nextId = FIRST_ID

  addServer(name: string, type: string): Server {
    const server = newServer(this.#nextId++, name, this.type(type))
    this.servers.push(server)
    return server
  }

  type(nameOrId: unknown): ServerType {
    const type = this.types.find(({ id, name }) => nameOrId === name || nameOrId === id)
    if (type === undefined) throw new Refusal('invalid_input', "invalid input in field 'server_type'")
    return type
  }

  /** Applies all that has happened until now. The project has no timers, so a test can skip time. */
  catchUp(): void {
    const now = performance.now()
    const due = this.#events.filter(({ atMs }) => atMs <= now)
    this.#events = this.#events.filter(({ atMs }) => atMs > now)
    for (const { happen } of due.sort((a, b) => a.atMs - b.atMs)) happen()
  }

  /** The action only sends the ACPI request. The status stays `running` until the guest is off (hcloud-python#495). */
  shutDown(server: Server): Action {
    const action = this.#begin(server, 'shutdown_server', this.delays.shutdownMs / 10, () => null)
    if (this.#booting.has(server)) return action
    this.#after(this.delays.shutdownMs, () => {
      if (server.status === 'running') server.status = 'off'
    })
    return action
  }

  powerOn(server: Server): Action {
    const action = this.#begin(server, 'start_server', this.delays.startMs, () => {
      server.status = 'running'
      return null
    })
    if (server.status === 'off') server.status = 'starting'
    return action
  }

  /** Copies the disk, and starts the server. The reference does not say that a failed change starts it. */
  changeType(server: Server, fields: Readonly<Record<string, unknown>>): Action {
    const type = this.type(fields.server_type)
    if (typeof fields.upgrade_disk !== 'boolean')
      throw new Refusal('invalid_input', "invalid input in field 'upgrade_disk'")
    mustBeUnlocked(server)
    mustAllowChange(server, type)
    server.status = 'migrating'
    this.#booting.add(server)
    this.#after(this.delays.changeMs + this.delays.bootMs, () => this.#booting.delete(server))
    return this.#begin(server, 'change_server_type', this.delays.changeMs, () => {
      if (this.withoutCapacity.has(type.name)) {
        server.status = 'off'
        return { code: 'resource_unavailable', message: 'error during placement' }
      }
      if (fields.upgrade_disk) server.primary_disk_size = type.disk
      server.server_type = type
      server.status = 'running'
      return null
    })
  }

  #begin(server: Server, command: string, ms: number, end: () => Action['error']): Action {
    mustBeUnlocked(server)
    const action = newAction(this.actions.length + 1, command, server)
    this.actions.push(action)
    server.locked = true
    this.#after(ms, () => {
      server.locked = false
      action.error = end()
      action.status = action.error ? 'error' : 'success'
      action.progress = 100
      action.finished = new Date().toISOString()
    })
    return action
  }

  #after(ms: number, happen: () => void): void {
    this.#events.push({ atMs: performance.now() + ms, happen })
  }
}

function mustBeUnlocked({ locked }: Server): void {
  if (locked) throw new Refusal('locked', 'server is locked')
}

function mustAllowChange({ status, server_type: old, primary_disk_size }: Server, type: ServerType): void {
  if (status !== 'off') throw new Refusal('server_not_stopped', 'server must be stopped before changing type')
  const isSameKind = type.architecture === old.architecture && type.storage_type === old.storage_type
  const fits = type !== old && isSameKind && type.disk >= primary_disk_size
  if (!fits || !isOffered(type)) throw new Refusal('invalid_server_type', 'server type does not fit or is deprecated')
  if (!type.locations[0].available) throw new Refusal('resource_unavailable', 'error during placement')
}
