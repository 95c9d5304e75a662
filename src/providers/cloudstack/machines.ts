import type { Machine, Size } from '../../core/model/machine.ts'
import type { Cluster } from '../../ports/cluster.ts'
import type { Deadline } from '../../ports/deadline.ts'
import { PortError, portErrorKind } from '../../ports/errors.ts'
import type {
  Listing,
  MachineChange,
  Machines,
  Operation,
  OperationState,
  Power,
  Resize,
  Together,
} from '../../ports/machines.ts'
import { type Catalog, catalogOf } from './catalog.ts'
import { CloudStackClient, type Parameters } from './client.ts'
import type { CloudStackEnvironment } from './environment.ts'
import { stateOfJob } from './errors.ts'
import { etcdVmsOf, toGroup, toMachine } from './machine.ts'
import { findOffering, offeringNameOf } from './offerings.ts'
import { clusterRefusals, refusalsOf, togetherOf } from './refusals.ts'
import {
  type CksCluster,
  type CloudStackOptions,
  clusterAnswer,
  jobAnswer,
  submittedAnswer,
  type Vm,
  type Volume,
  vmAnswer,
  volumeAnswer,
} from './schema.ts'
import { versionRefusals, versionWarnings } from './version.ts'
import { oneWayWarnings } from './warnings.ts'

/** Maximum number of ids in one request, because servers limit the length of a URL. */
const MOST_IDS = 100

/** The state scanner passes `Recovering` on its way from `Alert` to `Running`. */
const IDLE_STATES = ['Running', 'Alert', 'Recovering']

/** The VMs of a cluster that CloudStack's Kubernetes Service has created. The id of a machine is the id of its VM. */
export class CloudStackMachines implements Machines, Power, Resize {
  readonly power: Power = this
  readonly resize: Resize = this
  readonly #options: CloudStackOptions
  readonly #client: CloudStackClient
  readonly #kubernetes: Pick<Cluster, 'recentNodes'>
  readonly #scope: Parameters
  readonly #catalogFor: ReturnType<typeof catalogOf>
  /** The cluster as last read. `list` reads it again. */
  #listed: CksCluster | null = null
  /** The providerIDs of the Nodes at the last call of `list`. `get` must work while Kubernetes is down. */
  #providerIds: readonly string[] = []

  constructor(
    options: CloudStackOptions,
    environment: CloudStackEnvironment,
    kubernetes: Pick<Cluster, 'recentNodes'>,
  ) {
    this.#options = options
    this.#client = new CloudStackClient(environment)
    this.#kubernetes = kubernetes
    const { projectId } = options
    this.#scope = { listall: 'true', ...(projectId === undefined ? {} : { projectid: projectId }) }
    this.#catalogFor = catalogOf(this.#client, this.#scope)
  }

  async list(signal: Deadline): Promise<Listing> {
    this.#listed = await this.#cluster(signal)
    this.#providerIds = (await this.#kubernetes.recentNodes(signal)).flatMap(({ providerId }) => providerId ?? [])
    const ids = (this.#listed.virtualmachines ?? []).map(({ id }) => id)
    const vms: Vm[] = []
    for (let at = 0; at < ids.length; at += MOST_IDS)
      vms.push(...(await this.#vms({ ids: ids.slice(at, at + MOST_IDS).join(',') }, signal)))
    return { machines: await this.#toMachines(vms, await this.#volumesOf(vms, signal), signal), groups: [] }
  }

  async get(id: string, signal: Deadline): Promise<Machine | null> {
    const vm = await this.#vm(id, signal)
    if (vm === null) return null
    const [machine] = await this.#toMachines([vm], await this.#volumes({ virtualmachineid: id }, signal), signal)
    return machine ?? null
  }

  async refusals(change: MachineChange, signal: Deadline): Promise<string[]> {
    const [cluster, catalog] = [await this.#recentCluster(signal), await this.#catalog(signal)]
    return [
      ...clusterRefusals(cluster),
      ...versionRefusals(change, cluster, catalog.version),
      ...refusalsOf(change.machine, change.wants, catalog, this.#options),
    ]
  }

  async together(changes: readonly MachineChange[], signal: Deadline): Promise<Together> {
    const { refusals, warnings } = togetherOf(changes, await this.#recentCluster(signal))
    const { offerings, version } = await this.#catalog(signal)
    const oneWay = oneWayWarnings(changes, offerings, this.#options)
    return { refusals, warnings: [...versionWarnings(version), ...oneWay, ...warnings] }
  }

  async sizeOf(_machine: Machine, offering: string, signal: Deadline): Promise<Size | null> {
    const found = findOffering((await this.#catalog(signal)).offerings, offering)
    if (found.kind === 'none') return null
    return { cpu: found.offering.cpunumber ?? null, memoryMiB: found.offering.memory ?? null }
  }

  /** Alert is not an operation. It lasts as long as any Node is not Ready, so it would block the repair (B27). */
  async clusterOperation(signal: Deadline): Promise<string | null> {
    const { state } = await this.#cluster(signal)
    return IDLE_STATES.includes(state) ? null : `CloudStack reports the state ${state}`
  }

  /** CloudStack starts external etcd members without TLS. */
  async etcdAddresses(signal: Deadline): Promise<{ name: string; url: string }[]> {
    const vms = etcdVmsOf(await this.#recentCluster(signal))
    return vms.flatMap(({ name, ip }) => (ip === null ? [] : [{ name, url: `http://${ip}:2379` }]))
  }

  async operation(job: string, signal: Deadline): Promise<OperationState> {
    try {
      const what = `read job ${job}`
      return stateOfJob(await this.#client.call('queryAsyncJobResult', what, { jobid: job }, jobAnswer, signal))
    } catch (error) {
      const kind = portErrorKind(error)
      if (kind !== 'refused' && kind !== 'notFound') throw error
      return { kind: 'forgotten', why: (error as Error).message }
    }
  }

  /** Never forces the stop: CloudStack would then report the VM as stopped although it may still run. */
  stop(id: string, signal: Deadline): Promise<Operation> {
    return this.#submit('stopVirtualMachine', `stop ${id}`, { id }, signal)
  }

  start(id: string, signal: Deadline): Promise<Operation> {
    return this.#submit('startVirtualMachine', `start ${id}`, { id }, signal)
  }

  async setOffering(id: string, offering: string, signal: Deadline): Promise<Operation> {
    await this.#mustBeStopped(id, signal)
    const found = findOffering((await this.#catalog(signal)).offerings, offering)
    if (found.kind === 'none') throw new PortError('refused', found.why)
    const parameters = { id, serviceofferingid: found.offering.id }
    return this.#submit('scaleVirtualMachine', `change ${id} to offering ${offering}`, parameters, signal)
  }

  async growRootDisk(id: string, sizeGiB: number, signal: Deadline): Promise<Operation> {
    await this.#mustBeStopped(id, signal)
    const [volume] = await this.#volumes({ virtualmachineid: id }, signal)
    if (volume === undefined) throw new PortError('notFound', `VM ${id} has no root volume`)
    const parameters = { id: volume.id, size: String(sizeGiB) }
    return this.#submit('resizeVolume', `grow the root volume of ${id} to ${sizeGiB} GiB`, parameters, signal)
  }

  /**
   * CloudStack replaces all affinity groups of the VM, so the request must also contain its groups for dedicated
   * hardware (CKS-05).
   */
  async setAffinityGroups(id: string, names: readonly string[], signal: Deadline): Promise<Operation> {
    const vm = await this.#mustBeStopped(id, signal)
    const kept = (vm.affinitygroup ?? []).filter((group) => toGroup(group).explicitDedication)
    const { groups } = await this.#catalog(signal)
    const wanted = names.map((name) => {
      const group = groups.find((one) => one.name === name)
      if (group === undefined) throw new PortError('refused', `there is no affinity group ${name}; correct the name`)
      return group
    })
    const affinitygroupids = [...new Set([...kept, ...wanted].map((group) => group.id))].join(',')
    const what = `set the affinity groups of ${id}`
    return this.#submit('updateVMAffinityGroup', what, { id, affinitygroupids }, signal)
  }

  async #submit(command: string, what: string, parameters: Parameters, signal: Deadline): Promise<Operation> {
    return (await this.#client.call(command, what, parameters, submittedAnswer, signal)).jobid
  }

  async #catalog(signal: Deadline): Promise<Catalog> {
    return this.#catalogFor(await this.#recentCluster(signal), signal)
  }

  async #recentCluster(signal: Deadline): Promise<CksCluster> {
    this.#listed ??= await this.#cluster(signal)
    return this.#listed
  }

  async #cluster(signal: Deadline): Promise<CksCluster> {
    const { cluster } = this.#options
    const isId = /^[0-9a-f]{8}-[0-9a-f-]{27}$/.test(cluster)
    const parameters = { ...this.#scope, ...(isId ? { id: cluster } : { name: cluster }) }
    const found = await this.#client.list('listKubernetesClusters', parameters, clusterAnswer, signal)
    const ours = found.filter(({ id, name }) => id === cluster || name === cluster)
    const [first] = ours
    if (first !== undefined && ours.length === 1) return first
    const [what, fix] =
      first === undefined
        ? ['no Kubernetes cluster', 'correct machines.cluster or machines.projectId']
        : [`${ours.length} Kubernetes clusters`, 'write the id of the right cluster in machines.cluster']
    throw new PortError('refused', `CloudStack has ${what} named ${cluster}; ${fix}`)
  }

  async #vm(id: string, signal: Deadline): Promise<Vm | null> {
    try {
      return (await this.#vms({ id }, signal))[0] ?? null
    } catch (error) {
      if (portErrorKind(error) === 'notFound') return null
      throw error
    }
  }

  #vms(which: Parameters, signal: Deadline): Promise<Vm[]> {
    const parameters = { ...this.#scope, ...which, details: 'min,servoff,affgrp' }
    return this.#client.list('listVirtualMachines', parameters, vmAnswer, signal)
  }

  #volumes(which: Parameters, signal: Deadline): Promise<Volume[]> {
    return this.#client.list('listVolumes', { ...this.#scope, ...which, type: 'ROOT' }, volumeAnswer, signal)
  }

  /** Without an owner, an administrator would list the volumes of all accounts. CloudStack refuses one beside a project. */
  async #volumesOf(vms: readonly Vm[], signal: Deadline): Promise<Volume[]> {
    const { account, domainid } = await this.#recentCluster(signal)
    if (this.#options.projectId !== undefined || !account || !domainid) return this.#volumes({}, signal)
    const volumes = await this.#volumes({ account, domainid }, signal)
    // A VM that was added to the cluster can have another owner.
    const others = vms.filter(({ id }) => !volumes.some(({ virtualmachineid }) => virtualmachineid === id))
    for (const { id } of others) volumes.push(...(await this.#volumes({ virtualmachineid: id }, signal)))
    return volumes
  }

  async #mustBeStopped(id: string, signal: Deadline): Promise<Vm> {
    const vm = await this.#vm(id, signal)
    if (vm === null) throw new PortError('notFound', `there is no VM ${id}`)
    if (vm.state !== 'Stopped')
      throw new PortError('refused', `VM ${vm.name} is ${vm.state}, but this change needs a stopped VM`)
    return vm
  }

  async #toMachines(vms: readonly Vm[], volumes: readonly Volume[], signal: Deadline): Promise<Machine[]> {
    const catalog = await this.#catalog(signal)
    const externalEtcd = etcdVmsOf(await this.#recentCluster(signal)).map(({ name }) => name)
    return vms.map((vm) => {
      const volume = volumes.find(({ virtualmachineid }) => virtualmachineid === vm.id)
      const rootDiskGiB = volume?.size ? Math.round(volume.size / 1024 ** 3) : null
      return toMachine(vm, {
        rootDiskGiB,
        rootDiskFixed: fixedBy(vm, volume, catalog),
        providerId: this.#providerIds.find((id) => id.toLowerCase().endsWith(`/${vm.id}`)) ?? null,
        offering: offeringNameOf(vm, catalog.offerings),
        ...(externalEtcd.length > 0 ? { externalEtcd } : {}),
      })
    })
  }
}

function fixedBy(vm: Vm, volume: Volume | undefined, { offerings, strictDisks }: Catalog): string | null {
  const offering = offerings.find(({ id }) => id === vm.serviceofferingid)
  if (offering?.rootdisksize) return `offering ${offering.name} sets the size of the root disk`
  return volume?.diskofferingid && strictDisks.has(volume.diskofferingid) ? 'its disk offering has a fixed size' : null
}
