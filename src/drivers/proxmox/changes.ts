import type { ProgramAnswer, ProgramChange } from '../../ports/program.ts'
import { DriverError } from '../driver-error.ts'
import { type Api, kindOf } from './api.ts'
import { assess, SHUTDOWN_SECONDS } from './assess.ts'
import { rootDiskOf, sizeOf } from './config.ts'
import { clusterStatus, taskLog, taskStatus } from './schema.ts'
import type { Vm } from './vms.ts'

export async function stop(api: Api, vm: Vm): Promise<string | null> {
  if (vm.status.status === 'stopped') return null
  await mustBePossible(api, vm, {})
  const cluster = (await api.get('/cluster/status', clusterStatus)).find(({ type }) => type === 'cluster')
  if (cluster && !cluster.quorate)
    throw new DriverError('notNow', 'Proxmox has no quorum, so the VM would not start again')
  return api.change('POST', `${vm.path}/status/shutdown`, { timeout: SHUTDOWN_SECONDS })
}

export async function resize(api: Api, vm: Vm, change: ProgramChange): Promise<string | null> {
  const { cpu, memoryMiB, rootDiskGiB } = change
  const { digest, vcpus, balloon } = vm.config
  const now = sizeOf(vm.config)
  await mustBePossible(api, vm, change)
  if (cpu && memoryMiB) {
    await api.change('PUT', `${vm.path}/config`, {
      cores: (cpu + now.spareCpus) / now.sockets,
      ...(vcpus && { vcpus: cpu }),
      memory: memoryMiB,
      // Otherwise, the guest would start with its old memory.
      ...(Number(balloon) === now.memoryMiB && { balloon: memoryMiB }),
      // With the digest, Proxmox refuses to overwrite the edit of another client.
      ...(digest && { digest }),
    })
  }
  if (!rootDiskGiB) return null
  const root = rootDiskOf(vm.config)
  if (root === null)
    throw new DriverError('failed', `VM ${vm.vmid} has no disk in its boot order; add its root disk there`)
  // A relative size, such as +10G, would grow the disk again at each retry.
  return api.change('PUT', `${vm.path}/resize`, { disk: root.disk, size: `${rootDiskGiB}G` })
}

export async function start(api: Api, { path, status }: Vm): Promise<string | null> {
  return status.status === 'running' ? null : api.change('POST', `${path}/status/start`)
}

/** The id of a task begins with `UPID:HOST:`. */
export async function errorOfTask(api: Api, id: string): Promise<ProgramAnswer['operationError']> {
  const path = `/nodes/${encodeURIComponent(id.split(':')[1] ?? '')}/tasks/${encodeURIComponent(id)}`
  const { exitstatus } = await api.get(`${path}/status`, taskStatus)
  // After the timeout of a shutdown, the guest may still go off.
  if (!exitstatus || /^(OK|WARNINGS)|powerdown failed - got timeout/.test(exitstatus)) return null
  // The status has only QEMU's exit code. Other lines of the log can come from hooks, and contain secrets.
  const lines = (await api.get(`${path}/log`, taskLog)).map(({ t }) => t)
  const message = [...lines.filter((line) => /^kvm: (?!warning)/.test(line)), exitstatus].join('; ')
  return { kind: kindOf(message), message }
}

async function mustBePossible(api: Api, vm: Vm, change: ProgramChange): Promise<void> {
  const { refusals } = await assess(api, vm, change, [])
  if (refusals?.length) throw new DriverError('failed', refusals.join('. '))
}
