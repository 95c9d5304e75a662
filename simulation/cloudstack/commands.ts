import type { SimulatedCloud } from '../cloud/cloud.ts'
import type { Act, SimulatedMachine } from '../cloud/cloud-state.ts'
import { clusterBody, DISK_OFFERINGS, groupBody, uuidOf, vmBody, volumeBody } from './bodies.ts'
import type { Effect } from './faults.ts'
import { type ApiError, Jobs } from './jobs.ts'
import { type DetailsByOffering, listedOfferings, scaleError } from './offerings.ts'

export interface CloudStackOptions {
  /** The version of the management server. Default: 4.22.1.0. */
  readonly version?: string
  /** Number of hosts. Two VMs with the same anti-affinity group never run on the same host. Default: 100. */
  readonly hosts?: number
  /** Only VMs with a group of type ExplicitDedication can use these hosts. `hosts` includes them. Default: 0. */
  readonly dedicatedHosts?: number
  /** After a VM has stopped, CloudStack refuses to resize the VM or its disk for this time. This happens on VMware. */
  readonly powerLagMs?: number
  /** Time from the last change of a VM until CloudStack reports the cluster as Running. */
  readonly scanMs?: number
  /** True if CloudStack adds and deletes workers automatically. */
  readonly autoscaling?: boolean
  /** Cluster API registers its clusters as `ExternalManaged`. Default: `CloudManaged`. */
  readonly clusterType?: 'CloudManaged' | 'ExternalManaged'
  readonly offeringDetails?: DetailsByOffering
  /** Names of VMs whose volumes belong to another account. */
  readonly foreignVms?: readonly string[]
  /** Names of affinity groups of another account, which an administrator also sees. */
  readonly foreignGroups?: readonly string[]
  /** The server setting `default.page.size`. Default: 500. */
  readonly pageSize?: number
  /** Counts the Ready Nodes for the state scanner. Default: every running VM has a Ready Node. */
  readonly countReadyNodes?: () => Promise<number>
}

export interface Refused extends ApiError {
  readonly refused: true
}

type Answer = Refused | { readonly body: object; readonly effective?: boolean }

const VERSION = '4.22.1.0'

const NOT_ENOUGH =
  'Unable to create a deployment for VM instance. Please check the affinity groups provided, there may not be sufficient capacity to follow them'

/** Runs the commands of CloudStack's API that noderoll uses. */
export class Commands {
  readonly jobs = new Jobs()
  readonly #cloud: SimulatedCloud
  readonly #options: CloudStackOptions
  /** Time of the last stop of each VM, in milliseconds since 1970. */
  readonly #stoppedAt = new Map<string, number>()
  #changedAt = 0
  #isAlert = false

  constructor(cloud: SimulatedCloud, options: CloudStackOptions) {
    this.#cloud = cloud
    this.#options = options
    cloud.machineChanges.subscribe(({ id, power }) => {
      this.#changedAt = Date.now()
      this.#isAlert ||= power !== 'running'
      if (power !== 'stopped') this.#stoppedAt.delete(id)
      else if (!this.#stoppedAt.has(id)) this.#stoppedAt.set(id, Date.now())
    })
  }

  /** A cluster leaves Alert only if it has exactly one Ready Node for each VM (source: `reconcileAlertCluster`). */
  async scan(): Promise<void> {
    const machines = this.#machines(null)
    if (!this.#isAlert || machines.some(({ power }) => power !== 'running')) return
    const expected = machines.filter(({ type }) => type !== 'etcd').length
    const ready = await this.#options.countReadyNodes?.().catch(() => 0)
    this.#isAlert = (ready ?? expected) !== expected
  }

  run(command: string, query: URLSearchParams, effect: Effect | null): Answer {
    const { offerings, affinityGroups } = this.#cloud.state
    const { offeringDetails = {}, foreignGroups = [], pageSize = 500 } = this.#options
    // Source: `BaseListCmd.getPageSize`.
    if (Number(query.get('pagesize')) > pageSize)
      return { refused: true, code: 431, text: `Page size can't exceed max allowed page size value: ${pageSize}` }
    switch (command) {
      // Source: `ListCapabilitiesCmd`. The response is one object, not a list.
      case 'listCapabilities':
        return { body: { capability: { cloudstackversion: this.#options.version ?? VERSION } } }
      case 'listKubernetesClusters':
        return page(query, 'kubernetescluster', this.#clusters(query))
      case 'listVirtualMachines':
        return this.#listVms(query)
      case 'listVolumes':
        return this.#listVolumes(query)
      case 'listServiceOfferings':
        return page(query, 'serviceoffering', listedOfferings(offerings, offeringDetails, query.get('zoneid')))
      case 'listDiskOfferings':
        return page(query, 'diskoffering', DISK_OFFERINGS)
      case 'listAffinityGroups':
        return page(query, 'affinitygroup', [
          ...foreignGroups.map((name) => ({
            ...groupBody(name, false),
            id: uuidOf('foreign', name),
            account: 'other',
          })),
          ...affinityGroups.map((one) => groupBody(one.name, one.explicitDedication)),
        ])
      case 'queryAsyncJobResult':
        return this.#job(query.get('jobid') ?? '')
      default:
        return this.#change(command, query, effect)
    }
  }

  /** Returns the VM that a request changes. A request for a volume changes the VM of this volume. */
  vmIn(query: URLSearchParams): SimulatedMachine | null {
    const id = query.get('id')
    const isIt = (machine: SimulatedMachine) =>
      [uuidOf('vm', machine.id), uuidOf('volume', machine.id)].includes(id ?? '')
    return Object.values(this.#cloud.state.machines).find(isIt) ?? null
  }

  offeringIn(query: URLSearchParams): string | null {
    const wanted = query.get('serviceofferingid')
    const found = this.#cloud.state.offerings.find(({ name }) => uuidOf('offering', name) === wanted)
    return found?.name ?? this.vmIn(query)?.offering ?? null
  }

  #clusters(query: URLSearchParams): object[] {
    const [id, wanted] = [query.get('id'), query.get('name')]
    return Object.values(this.#cloud.state.clusters)
      .filter(({ name }) => (wanted ?? name) === name && (id ?? uuidOf('cluster', name)) === uuidOf('cluster', name))
      .map(({ name, operation }) => {
        const machines = this.#cloud.machinesOf(name)
        const { autoscaling = false, clusterType: clustertype = 'CloudManaged' } = this.#options
        return { ...clusterBody(name, machines, operation ?? this.#stateOf(machines), autoscaling), clustertype }
      })
  }

  #stateOf(machines: readonly SimulatedMachine[]): string {
    const isQuiet = Date.now() - this.#changedAt >= (this.#options.scanMs ?? 0)
    return machines.every(({ power }) => power === 'running') && isQuiet && !this.#isAlert ? 'Running' : 'Alert'
  }

  #machines(id: string | null): SimulatedMachine[] {
    return Object.values(this.#cloud.state.machines).filter((one) => id === null || uuidOf('vm', one.id) === id)
  }

  /** Source: `AccountManagerImpl.buildACLSearchParameters`. */
  #listVolumes(query: URLSearchParams): Answer {
    const account = query.get('account')
    if (account !== null && query.has('projectid'))
      return { refused: true, code: 431, text: "Account and projectId can't be specified together" }
    const isListed = ({ name }: SimulatedMachine): boolean =>
      account === null || account === (this.#options.foreignVms?.includes(name) ? 'other' : 'admin')
    return page(query, 'volume', this.#machines(query.get('virtualmachineid')).filter(isListed).map(volumeBody))
  }

  #listVms(query: URLSearchParams): Answer {
    const [id, ids] = [query.get('id'), query.get('ids')?.split(',')]
    const found = this.#machines(id).filter((one) => ids === undefined || ids.includes(uuidOf('vm', one.id)))
    if (id !== null && found.length === 0) return noEntity(id)
    const body = (one: SimulatedMachine) => ({
      ...vmBody(
        one,
        this.#cloud.state.offerings.find(({ name }) => name === one.offering),
        this.jobs.runningOn(one.id),
      ),
      serviceofferingname: this.#options.offeringDetails?.[one.offering]?.name ?? one.offering,
    })
    return page(query, 'virtualmachine', found.map(body))
  }

  #job(id: string): Answer {
    const answer = this.jobs.answer(id, (vm) => {
      const machine = this.#cloud.state.machines[vm]
      return machine === undefined ? {} : { virtualmachine: vmBody(machine, undefined, null) }
    })
    return answer === null ? noEntity(id) : { body: answer }
  }

  #change(command: string, query: URLSearchParams, effect: Effect | null): Answer {
    const machine = this.vmIn(query)
    const act = this.#actOf(command, query)
    if (act === null) return { refused: true, code: 432, text: `The given command does not exist: ${command}` }
    if (machine === null) return noEntity(query.get('id') ?? '')
    const error = effect?.kind === 'jobFails' ? effect.error : this.#whyNot(machine, act)
    if (error !== null || effect?.kind === 'noEffect')
      return { body: { jobid: this.jobs.begin(command, machine.id, error) } }
    const operation = this.#cloud.act(machine.id, act)
    return { body: { jobid: this.jobs.begin(command, machine.id, operation) }, effective: operation !== null }
  }

  #actOf(command: string, query: URLSearchParams): Act | null {
    const { affinityGroups } = this.#cloud.state
    switch (command) {
      case 'stopVirtualMachine':
        return { kind: 'stop' }
      case 'startVirtualMachine':
        return { kind: 'start' }
      case 'scaleVirtualMachine':
        return { kind: 'setOffering', offering: this.offeringIn(query) ?? '' }
      case 'resizeVolume':
        return { kind: 'growRootDisk', sizeGiB: Number(query.get('size')) }
      case 'updateVMAffinityGroup': {
        const ids = (query.get('affinitygroupids') ?? '').split(',')
        const names = affinityGroups.map(({ name }) => name).filter((name) => ids.includes(uuidOf('group', name)))
        return { kind: 'setAffinityGroups', names }
      }
      default:
        return null
    }
  }

  /** Returns the error that this change of a VM causes, or null if the change is possible. */
  #whyNot(machine: SimulatedMachine, act: Act): ApiError | null {
    const { hosts = 100, dedicatedHosts = 0, powerLagMs = 0, offeringDetails: details = {} } = this.#options
    if (machine.operation !== null) return { code: 530, text: 'There is already a job running on this VM' }
    if (act.kind === 'start') {
      const others = Object.values(this.#cloud.state.machines).filter(
        (one) => one.power !== 'stopped' && one.affinityGroups.some(({ name }) => isIn(machine, name)),
      )
      const usable = dedicatedHosts > 0 && isDedicated(machine) ? dedicatedHosts : hosts - dedicatedHosts
      return others.length >= usable && machine.power === 'stopped' ? { code: 533, text: NOT_ENOUGH } : null
    }
    if (act.kind === 'stop') return null
    if (machine.power !== 'stopped') return { code: 431, text: 'Please make sure the virtual machine is stopped' }
    if (act.kind === 'setAffinityGroups' && this.#fixesAffinityGroups())
      return { code: 530, text: 'Affinity groups cannot be updated for a VM part of Kubernetes cluster' }
    const stoppedAt = this.#stoppedAt.get(machine.id) ?? 0
    if (act.kind !== 'setAffinityGroups' && Date.now() - stoppedAt < powerLagMs)
      return { code: 431, text: 'VM current state is : PowerOn. But VM should be in PowerOff state.' }
    return act.kind === 'setOffering' ? scaleError(details[machine.offering], details[act.offering]) : null
  }

  /** Since version 4.23. Source: `KubernetesServiceHelperImpl.checkVmAffinityGroupsCanBeUpdated`. */
  #fixesAffinityGroups(): boolean {
    const { version = VERSION, clusterType } = this.#options
    return clusterType !== 'ExternalManaged' && version.localeCompare('4.23', 'en', { numeric: true }) >= 0
  }
}

function isDedicated({ affinityGroups }: SimulatedMachine): boolean {
  return affinityGroups.some(({ explicitDedication }) => explicitDedication)
}

function isIn({ affinityGroups }: SimulatedMachine, group: string): boolean {
  return affinityGroups.some(({ name, explicitDedication }) => name === group && !explicitDedication)
}

function noEntity(id: string): Refused {
  const text = `Unable to execute API command due to invalid value. Invalid parameter id value=${id} due to incorrect long value format, or entity does not exist`
  return { refused: true, code: 431, text }
}

/** Builds a page of a list. An empty list has neither a count nor an array. */
function page(query: URLSearchParams, key: string, items: readonly object[]): Answer {
  const size = Number(query.get('pagesize') ?? 500)
  const from = (Number(query.get('page') ?? 1) - 1) * size
  const some = items.slice(from, from + size)
  return { body: some.length === 0 ? {} : { count: items.length, [key]: some } }
}
