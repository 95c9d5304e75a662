import type { GroupModel } from '../../core/groups/group-model.ts'
import type { Machine, Size as MachineSize } from '../../core/model/machine.ts'
import { PortError, portErrorKind } from '../../ports/errors.ts'
import type {
  Autoscalers,
  Freshness,
  Groups,
  Listing,
  MachineChange,
  MachineGroup,
  Machines,
  Operation,
  OperationState,
  Power,
  Renew,
  Together,
} from '../../ports/machines.ts'
import { AzureClient } from '../azure/client.ts'
import type { AzureEnvironment } from '../azure/environment.ts'
import { LIST_WAITS, whyReadsWait } from '../azure/pace.ts'
import type { SizeChange } from '../azure/quotas.ts'
import { Region } from '../azure/region.ts'
import { cpuAndMemoryOf } from '../azure/sizes.ts'
import { operationOf } from '../azure/state.ts'
import { readAutoscalers } from './autoscale-settings.ts'
import { sizeDifference } from './behind.ts'
import { changeRefusals } from './change-refusals.ts'
import { ImageVersions } from './image-versions.ts'
import { Instances } from './instances.ts'
import { Listings } from './listings.ts'
import { partsOfMachine, toGroup, toMachine } from './machine.ts'
import { type ScaleSetChange, updateOf } from './model-update.ts'
import type { AzureVmssOptions } from './options.ts'
import { scaleSetRefusals } from './refusals.ts'
import { RollingUpgrades } from './rolling-upgrades.ts'
import { ScaleSets } from './scale-sets.ts'
import { type Instance, isFlexible, type ScaleSet } from './schema.ts'
import { checkTogether, inPlaceWarnings } from './together.ts'

/** noderoll may list the instances five times a minute. A wait leaves most of these reads to the next steps. */
const POLLS_PER_REFILL = 2

/**
 * The instances of Azure scale sets. A group id is the name of a scale set, and a machine id
 * is `<scale set>/<instance id>`, both in lower case.
 */
export class AzureVmssMachines implements Machines, Power, Groups, Renew {
  readonly power: Power = this
  readonly groups: Groups = this
  readonly renew: Renew = this
  readonly #options: AzureVmssOptions
  readonly #client: AzureClient
  readonly #groupUrl: string
  readonly #scaleSets: ScaleSets
  readonly #region: Region
  readonly #images: ImageVersions
  readonly #instances: Instances
  readonly #listings: Listings
  readonly #upgrades: RollingUpgrades
  /** The scale sets as last listed, by group id. Read a scale set again before a change. */
  #lastSeen = new Map<string, ScaleSet>()
  /** The instances as last listed, by machine id. */
  #lastInstances = new Map<string, Instance>()
  readonly pollPauseMs: number

  constructor(options: AzureVmssOptions, environment: AzureEnvironment) {
    this.#options = options
    const path = `/subscriptions/${options.subscriptionId}/resourceGroups/${encodeURIComponent(options.resourceGroup)}`
    this.#groupUrl = environment.endpoint.replace(/\/$/, '') + path
    this.#client = new AzureClient(options, environment)
    this.#scaleSets = new ScaleSets(this.#client, options)
    this.#region = new Region(this.#client)
    this.#images = new ImageVersions(this.#client, environment.endpoint, options.subscriptionId)
    const { pace } = this.#client
    this.#instances = new Instances(this.#client)
    this.#listings = new Listings(pace, this.#scaleSets, this.#instances)
    this.#upgrades = new RollingUpgrades(this.#client, this.#scaleSets)
    this.pollPauseMs = pace.refillMs / POLLS_PER_REFILL
  }

  async list(signal: AbortSignal, freshness: Freshness = 'now'): Promise<Listing> {
    const listed = await this.#listings.get(freshness, signal)
    const scaleSets = listed.map(({ scaleSet }) => scaleSet)
    const lists = listed.map(async ({ scaleSet, instances }) => {
      const sizes = await this.#region.sizes(scaleSet.location, signal)
      return instances.map((instance) => ({
        instance,
        machine: toMachine(instance, scaleSet, sizes.get(instance.sku.name.toLowerCase()), this.#options),
      }))
    })
    const found = (await Promise.all(lists)).flat()
    this.#lastSeen = new Map(scaleSets.map((scaleSet) => [scaleSet.name.toLowerCase(), scaleSet]))
    this.#lastInstances = new Map(found.map(({ machine, instance }) => [machine.id, instance]))
    return { machines: found.map(({ machine }) => machine), groups: scaleSets.map(toGroup) }
  }

  whyListWaits(): string | null {
    return this.#listings.isDelayed() ? LIST_WAITS : whyReadsWait(this.#client.pace)
  }

  async get(id: string, signal: AbortSignal): Promise<Machine | null> {
    const parts = partsOfMachine(id)
    if (parts === null) return null
    // A list can be incomplete. Only a read of the scale set itself proves that it no longer exists.
    const scaleSet =
      (await this.#scaleSets.fromList(parts.scaleSet, 'recent', signal)) ??
      (await this.#scaleSets.get(parts.scaleSet, signal))
    const instance = scaleSet && (await this.#instances.get(scaleSet, parts.instance, signal))
    if (scaleSet === null || instance === null) return null
    const size = await this.#region.sizeIfKnown(instance.location, instance.sku.name, signal)
    return toMachine(instance, scaleSet, size, this.#options)
  }

  async refusals(change: MachineChange, signal: AbortSignal): Promise<string[]> {
    const { machine } = change
    const scaleSet = await this.#seen(machine.id, signal)
    const instance = this.#lastInstances.get(machine.id) ?? (await this.#instanceNow(scaleSet, machine.id, signal))
    const sizes = await this.#region.sizes(scaleSet.location, signal)
    return [
      ...scaleSetRefusals(scaleSet, this.#options.externallyManaged),
      ...(instance === null ? [] : changeRefusals({ ...this.#options, ...change, instance, scaleSet, sizes })),
      ...(await this.#images.check(change, scaleSet, signal)).refusals,
    ]
  }

  async sizeOf({ id }: Machine, offering: string, signal: AbortSignal): Promise<MachineSize | null> {
    const size = await this.#region.size((await this.#seen(id, signal)).location, offering, signal)
    return size === undefined ? null : cpuAndMemoryOf(size)
  }

  async together(changes: readonly MachineChange[], signal: AbortSignal): Promise<Together> {
    const replacements: SizeChange[] = []
    const unchecked = new Set<string>()
    // A reboot adds no instance and changes no size, so it needs no quota.
    for (const change of changes.filter(({ strategy }) => strategy !== 'powerCycle')) {
      const scaleSet = await this.#seen(change.machine.id, signal)
      const { location, sku, virtualMachineProfile } = scaleSet
      for (const why of (await this.#images.check(change, scaleSet, signal)).warnings) unchecked.add(why)
      const has = await this.#region.size(location, change.machine.offering, signal)
      const wants = await this.#region.size(location, change.wants.offering ?? sku.name, signal)
      replacements.push({ change, location, has, wants, spot: virtualMachineProfile?.priority === 'Spot' })
    }
    const together = await checkTogether(replacements, this.#region, signal)
    const warnings = this.#options.inPlace === undefined ? together.warnings : inPlaceWarnings(replacements)
    return { ...together, warnings: [...unchecked, ...warnings] }
  }

  async clusterOperation(signal: AbortSignal, freshness: Freshness = 'now'): Promise<string | null> {
    const names = await this.#upgrades.running(freshness, signal)
    return names.length === 0 ? null : `rolling upgrade of scale set ${names.join(', ')} by Azure`
  }

  async operation(operation: string, signal: AbortSignal): Promise<OperationState> {
    const state = await this.#client.operation(operation, signal)
    if (state.kind !== 'running') this.#scaleSets.noteChange()
    return state
  }

  turn(id: string): number {
    return this.#client.places.wait(id)
  }

  async group(id: string, signal: AbortSignal): Promise<MachineGroup> {
    const found = await this.#scaleSets.current(id, signal)
    if (found === null) throw this.#notFound(`scale set ${id}`)
    return toGroup(found)
  }

  autoscalers(signal: AbortSignal): Promise<Autoscalers> {
    return readAutoscalers(this.#client, this.#groupUrl, signal)
  }

  async setCapacity(group: MachineGroup, capacity: number, signal: AbortSignal): Promise<Operation> {
    return this.#update(group, { capacity }, `set the capacity of scale set ${group.id} to ${capacity}`, signal)
  }

  async setModel(group: MachineGroup, change: Partial<GroupModel>, signal: AbortSignal): Promise<Operation> {
    return this.#update(group, change, `change the model of scale set ${group.id}`, signal)
  }

  /**
   * Powers off the instance. Deallocates it only if its size must change, because Azure may lack the capacity to start
   * a deallocated instance.
   */
  async stop(id: string, signal: AbortSignal): Promise<Operation> {
    const { scaleSet } = this.#parts(id)
    const model = (await this.#scaleSets.fromList(scaleSet, 'now', signal)) ?? (await this.#scaleSet(scaleSet, signal))
    const found = await this.#instanceNow(model, id, signal)
    const isResized = found !== null && sizeDifference(found.sku.name, model.sku.name) !== null
    return this.#act(isResized ? 'deallocate' : 'powerOff', id, signal)
  }

  powerOff(id: string, signal: AbortSignal): Promise<Operation> {
    return this.#act('powerOff', id, signal)
  }

  start(id: string, signal: AbortSignal): Promise<Operation> {
    return this.#act('start', id, signal)
  }

  reimage(id: string, signal: AbortSignal): Promise<Operation> {
    return this.#act('reimage', id, signal)
  }

  async applyModel(id: string, signal: AbortSignal): Promise<Operation> {
    const { scaleSet, instance } = this.#parts(id)
    const what = `apply the model of scale set ${scaleSet} to ${id}`
    return this.#accept(id, what, signal, ({ virtualMachineScaleSets }) =>
      virtualMachineScaleSets.updateInstances(this.#options.resourceGroup, scaleSet, { instanceIds: [instance] }),
    )
  }

  async remove(id: string, signal: AbortSignal): Promise<Operation> {
    try {
      const scaleSet = await this.#seen(id, signal)
      if (!isFlexible(scaleSet)) return await this.#act('delete', id, signal)
      const found = await this.#instanceNow(scaleSet, id, signal)
      if (found === null) return null
      // A deletion through the scale set needs no permission to delete the other VMs of the resource group.
      return await this.#accept(id, `delete ${id}`, signal, ({ virtualMachineScaleSets }) =>
        virtualMachineScaleSets.deleteInstances(this.#options.resourceGroup, scaleSet.name, {
          instanceIds: [found.name],
        }),
      )
    } catch (error) {
      if (portErrorKind(error) === 'notFound') return null
      throw error
    }
  }

  async setProtection(id: string, isProtected: boolean, signal: AbortSignal): Promise<Operation> {
    const { scaleSet, instance } = this.#parts(id)
    const model = await this.#seen(id, signal)
    // The VMs of a Flexible scale set do not show their protection, so noderoll could not restore it.
    const found = isFlexible(model) ? null : await this.#instanceNow(model, id, signal)
    if (found === null || (found.protectionPolicy?.protectFromScaleIn ?? false) === isProtected) return null
    // Another step has just sent the same request, or Azure is deleting the instance.
    if (operationOf(found) !== null) return null
    const { location } = found
    const tags = found.tags ?? {}
    const change = { location, tags, protectionPolicy: { protectFromScaleIn: isProtected } }
    const what = `${isProtected ? 'protect' : 'end the protection of'} ${id} from scale-in`
    return this.#accept(id, what, signal, ({ virtualMachineScaleSetVMs }) =>
      virtualMachineScaleSetVMs.update(this.#options.resourceGroup, scaleSet, instance, change),
    )
  }

  /** Updates a scale set. Throws a `PortError` if the scale set has changed since the caller read it. */
  async #update(
    { id, version, capacity }: MachineGroup,
    change: ScaleSetChange,
    what: string,
    signal: AbortSignal,
  ): Promise<Operation> {
    const scaleSet = await this.#client.beforeChange(() => this.#scaleSet(id, signal))
    const now = toGroup(scaleSet)
    // Compare the capacity too, because the version may stay the same when an instance is deleted.
    if (now.version !== version || now.capacity !== capacity)
      throw new PortError('conflict', `could not ${what}: another client has changed the scale set`)
    const condition = version === '' ? {} : { ifMatch: version }
    return this.#accept(id, what, signal, ({ virtualMachineScaleSets }) =>
      virtualMachineScaleSets.update(this.#options.resourceGroup, id, updateOf(scaleSet, change), condition),
    )
  }

  async #act(
    act: 'deallocate' | 'powerOff' | 'start' | 'reimage' | 'delete',
    id: string,
    signal: AbortSignal,
  ): Promise<Operation> {
    const { scaleSet, instance } = this.#parts(id)
    return this.#accept(id, `${act} ${id}`, signal, ({ virtualMachineScaleSetVMs }) =>
      virtualMachineScaleSetVMs[act](this.#options.resourceGroup, scaleSet, instance),
    )
  }

  /** Sends a change of the machine or group `id`. Even a request that has failed may have had an effect. */
  #accept(...[id, ...request]: Parameters<AzureClient['accept']>): Promise<Operation> {
    return this.#client.accept(id, ...request).finally(() => {
      const parts = partsOfMachine(id)
      if (parts !== null) this.#instances.noteChange(parts.scaleSet, parts.instance)
      this.#scaleSets.noteChange()
    })
  }

  async #scaleSet(id: string, signal: AbortSignal): Promise<ScaleSet> {
    const found = await this.#scaleSets.get(id, signal)
    if (found === null) throw this.#notFound(`scale set ${id}`)
    return found
  }

  async #seen(machineId: string, signal: AbortSignal): Promise<ScaleSet> {
    const { scaleSet } = this.#parts(machineId)
    return this.#lastSeen.get(scaleSet) ?? (await this.#client.beforeChange(() => this.#scaleSet(scaleSet, signal)))
  }

  #instanceNow(scaleSet: ScaleSet, machineId: string, signal: AbortSignal): Promise<Instance | null> {
    return this.#client.beforeChange(() => this.#instances.get(scaleSet, this.#parts(machineId).instance, signal))
  }

  #parts(id: string): { readonly scaleSet: string; readonly instance: string } {
    const parts = partsOfMachine(id)
    if (parts === null) throw this.#notFound(`instance ${id}`)
    return parts
  }

  #notFound(what: string): PortError {
    return new PortError('notFound', `there is no ${what} in resource group ${this.#options.resourceGroup}`)
  }
}
