import { SimulatedCloud } from '../cloud/cloud.ts'
import type { SimulatedMachine } from '../cloud/cloud-state.ts'
import { CertificateAuthority } from '../kubernetes/certificate.ts'
import { LocalServer } from '../local-server.ts'
import { ArmBodies } from './arm-bodies.ts'
import { ArmFaults, type ArmMatch } from './arm-faults.ts'
import { IMAGE_VERSIONS } from './arm-images.ts'
import { ArmLog } from './arm-log.ts'
import { ArmMachines } from './arm-machines.ts'
import { ArmOperations } from './arm-operations.ts'
import { ArmReadLimits } from './arm-read-limits.ts'
import { type ArmHook, ArmRequests } from './arm-requests.ts'
import { type ArmDelays, type ArmSettings, NO_DELAYS } from './arm-settings.ts'
import { vmSkus } from './arm-size-rules.ts'
import { capability, coresOf, simulatedSkus } from './arm-skus.ts'
import {
  type ArmAvailabilitySet,
  type ArmDisk,
  type ArmPlacementGroup,
  type ArmState,
  type ArmVm,
  emptyState,
  keyOf,
  keyOfVm,
} from './arm-state.ts'
import { ArmWrites } from './arm-writes.ts'
import { IDENTITY_PATH, IdentityEndpoint } from './identity-endpoint.ts'
import { type NewVm, newVm } from './new-vm.ts'
import type { NewScaleSet } from './scale-sets/new-scale-set.ts'
import { ScaleSetBodies } from './scale-sets/scale-set-bodies.ts'
import { ScaleSetOperations } from './scale-sets/scale-set-operations.ts'
import { ScaleSetRequests } from './scale-sets/scale-set-requests.ts'
import type { ArmScaleSet } from './scale-sets/scale-set-state.ts'
import { ScaleSets } from './scale-sets/scale-sets.ts'

export interface ArmCloudOptions extends Partial<Omit<ArmSettings, 'delays'>> {
  readonly delays?: Partial<ArmDelays> & { readonly bootMs?: number }
}

const SUBSCRIPTION = '00000000-0000-4000-8000-0000000000aa'
/**
 * Number of list items in one response. It is small, so that clients must read several pages even for a small cluster.
 */
const PAGE_SIZE = 50
const MINUTE_MS = 10
const LOCATION = 'westeurope'

/**
 * Simulates Azure Resource Manager (ARM) on 127.0.0.1: VMs, disks, sizes, quota and long-running operations. The ARM
 * API uses HTTPS, with a certificate from the simulator's own CA. Clients can get tokens over HTTP or HTTPS.
 */
export class ArmCloud {
  readonly settings: ArmSettings
  readonly faults = new ArmFaults()
  readonly log = new ArmLog()
  readonly state: ArmState = emptyState()
  readonly #authority = new CertificateAuthority('noderoll simulated ARM CA')
  /** The simulated kubelets. The kubelet of a node runs only while the VM of this node runs. */
  readonly nodes: SimulatedCloud
  readonly scaleSets: ScaleSets
  readonly readLimits: ArmReadLimits
  readonly #machines: ArmMachines
  readonly #bodies: ArmBodies
  readonly #operations: ArmOperations
  readonly #requests: ArmRequests
  readonly #server: LocalServer
  readonly #identity = new IdentityEndpoint()
  readonly #identityServer = new LocalServer((request, response) => this.#identity.handle(request, response))
  #url: string | null = null
  #identityUrl: string | null = null

  constructor(options: ArmCloudOptions = {}) {
    const { bootMs = 0, ...delays } = options.delays ?? {}
    const location = options.location ?? LOCATION
    this.settings = {
      subscriptionId: options.subscriptionId ?? SUBSCRIPTION,
      location,
      skus: options.skus ?? simulatedSkus(location),
      limits: options.limits ?? {},
      clusterSizes: options.clusterSizes ?? null,
      imageVersions: options.imageVersions ?? IMAGE_VERSIONS,
      delays: { ...NO_DELAYS, ...delays },
      pageSize: options.pageSize ?? PAGE_SIZE,
      retryAfterSeconds: options.retryAfterSeconds ?? 0,
      minuteMs: options.minuteMs ?? MINUTE_MS,
    }
    this.readLimits = new ArmReadLimits(this.settings.minuteMs)
    this.nodes = new SimulatedCloud({ offerings: offeringsOf(this.settings), delays: { bootMs } })
    this.#machines = new ArmMachines(this.nodes)
    this.#bodies = new ArmBodies(this.settings, this.state)
    const changed = (key: string | null) => this.#changed(key)
    this.#operations = new ArmOperations(this.settings, this.state, {
      changed,
      tookEffect: (request) => this.log.tookEffect(request),
      ended: (operation) => scaleSetOperations.ended(operation),
    })
    const scaleSetOperations = new ScaleSetOperations(this.settings, this.state, this.#operations)
    this.scaleSets = new ScaleSets(this.state, scaleSetOperations, (id) => this.#operations.finish(id))
    const writes = new ArmWrites(this.settings, this.state, this.#bodies, this.#operations, changed)
    const { settings, state, faults, log, readLimits } = this
    const scaleSetBodies = new ScaleSetBodies(settings, state, this.#bodies)
    const scaleSets = new ScaleSetRequests(settings, state, scaleSetBodies, scaleSetOperations)
    this.#requests = new ArmRequests({
      settings,
      state,
      bodies: this.#bodies,
      writes,
      scaleSets,
      faults,
      log,
      readLimits,
    })
    this.#server = new LocalServer(
      (request, response) =>
        request.url?.startsWith(IDENTITY_PATH)
          ? this.#identity.handle(request, response)
          : this.#requests.handle(request, response),
      // Clients can use the name `azure.test` through an HTTP proxy that forwards it to 127.0.0.1.
      this.#authority.issue('noderoll simulated ARM', ['127.0.0.1', 'localhost', 'azure.test']),
    )
  }

  async start(): Promise<void> {
    await this.nodes.start()
    this.#url = await this.#server.start()
    this.#identityUrl = await this.#identityServer.start()
  }

  async close(): Promise<void> {
    this.#operations.close()
    await Promise.all([this.#server.close(), this.#identityServer.close(), this.nodes.close()])
  }

  get url(): string {
    if (this.#url === null) throw new Error('The simulated ARM API has not been started')
    return this.#url
  }

  /** Certificate (PEM) of the CA that clients must trust. */
  get ca(): string {
    return this.#authority.cert
  }

  /** Environment variables with which `@azure/identity` gets its tokens from this simulator. */
  get identityEnvironment(): Record<string, string> {
    return {
      IDENTITY_ENDPOINT: `${this.#identityUrl}${IDENTITY_PATH}`,
      IDENTITY_HEADER: this.#identity.header,
    }
  }

  /**
   * Like `identityEnvironment`, but with an HTTPS endpoint for tokens. Clients must trust the CA certificate in `ca`.
   */
  get secureIdentityEnvironment(): Record<string, string> {
    return { ...this.identityEnvironment, IDENTITY_ENDPOINT: `${this.url}${IDENTITY_PATH}` }
  }

  addVm(wanted: NewVm): ArmVm {
    const { vm, disks } = newVm(wanted)
    this.#addGroup(vm.resourceGroup)
    for (const disk of disks) this.state.disks[keyOf(disk.resourceGroup, disk.name)] = disk
    this.state.vms[keyOf(vm.resourceGroup, vm.name)] = vm
    this.#changed(keyOf(vm.resourceGroup, vm.name))
    return vm
  }

  /** Adds a scale set with running instances. To change it later, use `scaleSets`. */
  addScaleSet(wanted: NewScaleSet): ArmScaleSet {
    this.#addGroup(wanted.resourceGroup)
    return this.scaleSets.add(wanted)
  }

  /** Adds a proximity placement group and returns its resource id. */
  addPlacementGroup(group: Pick<ArmPlacementGroup, 'resourceGroup' | 'name'> & Partial<ArmPlacementGroup>): string {
    this.#addGroup(group.resourceGroup)
    this.state.placementGroups[keyOf(group.resourceGroup, group.name)] = { intentSizes: [], ...group }
    return this.#bodies.id('proximityPlacementGroups', group)
  }

  /** Adds an availability set and returns its resource id. */
  addAvailabilitySet(set: Pick<ArmAvailabilitySet, 'resourceGroup' | 'name'> & Partial<ArmAvailabilitySet>): string {
    this.#addGroup(set.resourceGroup)
    const sizes = vmSkus(this.settings).map(({ name }) => name)
    this.state.availabilitySets[keyOf(set.resourceGroup, set.name)] = { placementGroup: null, sizes, ...set }
    return this.#bodies.id('availabilitySets', set)
  }

  /** Adds a group of dedicated hosts and returns its resource id. */
  addHostGroup(group: { resourceGroup: string; name: string }): string {
    this.#addGroup(group.resourceGroup)
    this.state.hostGroups[keyOf(group.resourceGroup, group.name)] = group
    return this.#bodies.id('hostGroups', group)
  }

  /** Finds a VM by name. Throws if the VM does not exist. */
  vm(name: string): ArmVm {
    const found = Object.values(this.state.vms).find((vm) => vm.name === name)
    if (found === undefined) throw new Error(`The simulated ARM API has no VM ${name}`)
    return found
  }

  osDisk(vmName: string): ArmDisk {
    const found = this.state.disks[this.vm(vmName).osDisk]
    if (found === undefined) throw new Error(`VM ${vmName} has no OS disk`)
    return found
  }

  machine(vmName: string): SimulatedMachine {
    const found = this.#machines.machine(this.vm(vmName))
    if (found === undefined) throw new Error(`VM ${vmName} belongs to no cluster`)
    return found
  }

  /**
   * Changes a VM directly, for example its size. The request log does not contain the change, because there is no HTTP
   * request.
   */
  change(name: string, write: (vm: ArmVm) => void): void {
    const vm = this.vm(name)
    write(vm)
    if (vm.power !== 'running') vm.upSince = null
    else vm.upSince ??= Date.now()
    vm.etag += 1
    this.#changed(keyOfVm(vm))
  }

  removeVm(name: string): void {
    const vm = this.vm(name)
    const key = keyOfVm(vm)
    delete this.state.vms[key]
    this.#changed(key)
  }

  finishOperation(id: string): void {
    this.#operations.finish(id)
  }

  finishOperations(): void {
    for (const { id, endedAt } of Object.values(this.state.operations)) {
      if (endedAt === null) this.#operations.finish(id)
    }
  }

  /**
   * Runs `hook` for every matching request. With `arrival`, the hook runs before the simulator processes the request.
   * With `answer` (the default), the hook runs just before the response.
   */
  onRequest(match: ArmMatch, hook: ArmHook, at: 'arrival' | 'answer' = 'answer'): () => void {
    return this.#requests.addHook(match, hook, at)
  }

  providerIdOf(vm: ArmVm): string {
    return `azure://${this.#bodies.idOfVm({ ...vm, resourceGroup: vm.resourceGroup.toLowerCase() })}`
  }

  #addGroup(name: string): void {
    const known = this.state.resourceGroups.some((one) => one.toLowerCase() === name.toLowerCase())
    if (!known) this.state.resourceGroups.push(name)
  }

  #changed(key: string | null): void {
    const touched = key === null ? Object.keys(this.state.vms) : [key]
    for (const one of touched) {
      const vm = this.state.vms[one]
      this.#machines.follow(this.state, one, vm === undefined ? '' : this.providerIdOf(vm))
    }
  }
}

function offeringsOf(settings: ArmSettings) {
  return vmSkus(settings).map((sku) => ({
    name: sku.name,
    cpu: coresOf(sku),
    memoryMiB: Math.round(Number(capability(sku, 'MemoryGB') ?? 1) * 1024),
  }))
}
