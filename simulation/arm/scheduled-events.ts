import { randomUUID } from 'node:crypto'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { jsonBody, LocalServer, sendJson } from '../local-server.ts'
import type { ArmCloud } from './arm-cloud.ts'

// Sources: Microsoft's pages "Scheduled Events" (SE) and "Terminate notification for scale set instances" (TN).

/** The `properties` of a scale set that announces deletions (TN). `delays.terminateMs` sets the simulated time. */
export const TERMINATE_NOTIFICATION = {
  virtualMachineProfile: {
    scheduledEventsProfile: { terminateNotificationProfile: { enable: true, notBeforeTimeout: 'PT15M' } },
  },
}

export interface SimulatedEvent {
  readonly id: string
  readonly type: string
  readonly vms: readonly string[]
  notBeforeMs: number
  status: 'Scheduled' | 'Started'
}

const TICK_MS = 50

/** Simulates the instance metadata service of all VMs on 127.0.0.1. Each VM has its own path. */
export class SimulatedScheduledEvents {
  /** The ids of the approved events. */
  readonly approved = new Set<string>()
  /** The number of answered reads of the events. */
  reads = 0
  /** If set, every read of the events gets this response. */
  fault: { readonly status: number; readonly body: string } | null = null
  /** Azure's default is `Deallocate`: the VM stays, and is off. Source: "Use Azure Spot Virtual Machines". */
  evictionPolicy: 'Deallocate' | 'Delete' = 'Deallocate'
  /** Delays the reads of the events. The first read can take two minutes (SE). */
  switchedOn: Promise<unknown> = Promise.resolve()
  /** Runs when an approval arrives, before it has an effect. */
  beforeApproval: (event: SimulatedEvent) => Promise<void> = async () => undefined
  readonly #arm: ArmCloud
  readonly #raised = new Set<SimulatedEvent>()
  readonly #server = new LocalServer((request, response) => this.#handle(request, response))
  #document = { incarnation: 0, text: '' }
  #url = ''
  #timer: NodeJS.Timeout | undefined

  private constructor(arm: ArmCloud) {
    this.#arm = arm
  }

  static async start(arm: ArmCloud): Promise<SimulatedScheduledEvents> {
    const events = new SimulatedScheduledEvents(arm)
    events.#url = await events.#server.start()
    events.#timer = setInterval(() => events.#startDueEvents(), TICK_MS)
    return events
  }

  close(): Promise<void> {
    clearInterval(this.#timer)
    return this.#server.close()
  }

  urlOf(vm: string): string {
    return `${this.#url}/${vm}`
  }

  nodeOf(vm: string): string {
    return this.#arm.vm(vm).computerName.toLowerCase()
  }

  /** Announces maintenance or a Spot eviction. A `Terminate` comes from the deletion of an instance instead. */
  raise(type: string, vms: readonly string[], noticeSeconds = 900): SimulatedEvent {
    const notBeforeMs = Date.now() + noticeSeconds * 1000
    const event: SimulatedEvent = { id: randomUUID().toUpperCase(), type, vms, notBeforeMs, status: 'Scheduled' }
    this.#raised.add(event)
    return event
  }

  /** A finished event disappears, and so does a cancelled one (SE). */
  end(event: SimulatedEvent): void {
    this.#raised.delete(event)
    if (event.status === 'Started') this.#power(event, 'running')
  }

  #deletions(): SimulatedEvent[] {
    const { operations, vms } = this.#arm.state
    return Object.values(operations).flatMap(({ id, change, on, startedAt, endedAt }): SimulatedEvent[] => {
      if (change.kind !== 'deleteVm' || !change.noticeMs || endedAt !== null) return []
      const notBeforeMs = startedAt + change.noticeMs
      const status = Date.now() < notBeforeMs ? 'Scheduled' : 'Started'
      return [{ id, type: 'Terminate', vms: [vms[on]?.name ?? ''], notBeforeMs, status }]
    })
  }

  #startDueEvents(): void {
    const isDue = ({ id, notBeforeMs }: SimulatedEvent): boolean => this.approved.has(id) || Date.now() >= notBeforeMs
    // One deletion without an approval delays the approved ones (TN).
    const deletions = this.#deletions()
    if (deletions.every(isDue)) for (const { id } of deletions) this.#arm.finishOperation(id)
    for (const event of this.#raised) {
      if (event.status === 'Started' || !isDue(event)) continue
      // One approval starts the event for all its VMs (SE).
      event.status = 'Started'
      this.#power(event, 'stopped')
      if (event.type !== 'Preempt') continue
      this.#raised.delete(event)
      for (const name of event.vms) {
        if (this.evictionPolicy === 'Delete') this.#arm.removeVm(name)
        else this.#arm.change(name, (vm) => Object.assign(vm, { power: 'deallocated' }))
      }
    }
  }

  #power({ type, vms }: SimulatedEvent, power: 'running' | 'stopped'): void {
    if (type !== 'Reboot' && type !== 'Redeploy') return
    for (const name of vms) this.#arm.change(name, (vm) => Object.assign(vm, { power }))
  }

  async #handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { pathname, searchParams } = new URL(request.url ?? '', this.#url)
    const [, name, path] = /^\/([^/]+)\/metadata\/(.*)$/.exec(pathname) ?? []
    // The agent of a simulated VM keeps running while the VM is off. It must learn nothing in that time.
    const isOn = Object.values(this.#arm.state.vms).some((vm) => vm.name === name && vm.power === 'running')
    if (!isOn) return void response.destroy()
    if (request.headers.metadata !== 'true' || !searchParams.has('api-version'))
      return sendJson(response, 400, { error: 'Bad request' })
    if (path === 'instance/compute/name' && searchParams.get('format') === 'text') return sendJson(response, 200, name)
    if (path !== 'scheduledevents') return sendJson(response, 404, { error: 'Not found' })
    if (request.method === 'POST') return sendJson(response, await this.#approve(await jsonBody(request)), '')
    await this.switchedOn
    this.reads++
    sendJson(response, this.fault?.status ?? 200, this.fault?.body ?? this.#list())
  }

  /** A VM sees the events of the other VMs too, and can approve them (SE). */
  #list(): object {
    const events = [...this.#raised, ...this.#deletions()].map(({ id, type, vms, status, notBeforeMs }) => ({
      EventId: id,
      EventType: type,
      ResourceType: 'VirtualMachine',
      Resources: vms,
      EventStatus: status,
      NotBefore: status === 'Started' ? '' : new Date(notBeforeMs).toUTCString(),
      Description: '',
      EventSource: 'Platform',
      DurationInSeconds: -1,
    }))
    const text = JSON.stringify(events)
    if (text !== this.#document.text) this.#document = { text, incarnation: this.#document.incarnation + 1 }
    return { DocumentIncarnation: this.#document.incarnation, Events: events }
  }

  async #approve(body: unknown): Promise<number> {
    const { StartRequests: requests } = Object(body)
    if (!Array.isArray(requests)) return 400
    for (const event of [...this.#raised, ...this.#deletions()]) {
      if (this.approved.has(event.id) || !requests.some(({ EventId }) => EventId === event.id)) continue
      await this.beforeApproval(event)
      this.approved.add(event.id)
    }
    return 200
  }
}
