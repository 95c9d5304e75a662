import { inShell } from '../../core/text/shell-word.ts'
import { inParallel } from '../../ports/in-parallel.ts'
import type { DescribedMachine } from '../../ports/program.ts'
import { DriverError } from '../driver-error.ts'
import type { Api } from './api.ts'
import { rootDiskOf, sizeOf, uuidOf } from './config.ts'
import { type Guest, taskList, type VmConfig, type VmStatus, vmConfig, vmStatus } from './schema.ts'

const READS_AT_ONCE = 8

export interface Vm extends Pick<Guest, 'vmid' | 'node'> {
  readonly path: string
  readonly status: VmStatus
  readonly config: VmConfig
  /** The types of its running tasks. */
  readonly tasks: readonly string[]
}

export function isVm({ type, template }: Guest): boolean {
  return type === 'qemu' && !template
}

/** The status in the list can be 10 s old, so this asks the host. */
export async function readVm(api: Api, { vmid, node }: Guest): Promise<Vm> {
  const path = `/nodes/${node}/qemu/${vmid}`
  const tasks = await api.get(`/nodes/${node}/tasks`, taskList, { vmid, source: 'active' })
  const status = await api.get(`${path}/status/current`, vmStatus)
  // Without `current`, pending values look applied. That is true only of a stopped VM.
  const config = await api.get(`${path}/config`, vmConfig, { current: Number(status.status === 'running') })
  return { vmid, node, path, status, config, tasks: tasks.filter(({ endtime }) => !endtime).map(({ type }) => type) }
}

/** Only its host knows the UUID of a VM. So a VM on a dead host may be a node, and the list must not leave it out. */
export function readVms(api: Api, guests: readonly Guest[]): Promise<Vm[]> {
  return inParallel(guests, READS_AT_ONCE, (guest) =>
    readVm(api, guest).catch((error: unknown) => {
      const isHostDown = guest.status === 'unknown' && error instanceof DriverError && error.kind === 'unreachable'
      if (!isHostDown) throw error
      const ids = guests.filter(({ node }) => node === guest.node).map(({ vmid }) => vmid)
      const hide = `for id in ${ids.join(' ')}; do pveum acl modify /vms/$id --users ${inShell(api.login.user)} --roles NoAccess; done`
      const fix = `Start that host. If these VMs are not nodes, hide them instead. On another host, run: sh -c ${inShell(hide)}`
      throw new DriverError('unreachable', `could not read the VMs on ${guest.node} (${error.message}). ${fix}`)
    }),
  )
}

export function describeVm(vm: Vm): DescribedMachine {
  const { vmid, config } = vm
  const { cpu, memoryMiB } = sizeOf(config)
  const names = { id: `${vmid}`, name: config.name ?? `VM ${vmid}`, systemUuid: uuidOf(config) }
  return { ...names, ...stateOf(vm), cpu, memoryMiB, rootDiskGiB: rootDiskOf(config)?.sizeGiB }
}

/** For a VM with HA, a task only passes the request on. So the state of the HA manager counts too. */
export function stateOf({
  vmid,
  status: { status, qmpstatus, lock, ha },
  tasks,
}: Vm): Pick<DescribedMachine, 'power' | 'whyUnknown' | 'busy'> {
  const busy = lock ?? tasks.find((type) => ['resize', 'qmreboot', 'qmigrate'].includes(type))
  const isStartedByHa = status === 'stopped' && ['request_start', 'started'].includes(ha?.state ?? '')
  if (ha?.state === 'error') return { power: 'unknown', whyUnknown: `HA has given up VM ${vmid}; read its task log` }
  if (tasks.includes('qmshutdown') || ha?.state === 'request_stop') return { power: 'stopping', busy }
  if (tasks.includes('qmstart') || isStartedByHa) return { power: 'starting', busy }
  if (qmpstatus && qmpstatus !== status)
    return { power: 'unknown', whyUnknown: `VM ${vmid} has the state ${qmpstatus}`, busy }
  return { power: status, busy }
}
