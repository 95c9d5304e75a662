import { z } from 'zod'
import type { Assessment, ProgramChange } from '../../ports/program.ts'
import { type Api, StatusError } from './api.ts'
import { lowerBalloonOf, sizeOf } from './config.ts'
import { checkRights } from './rights.ts'
import { type Guest, type Host, hostList, pendingList, type VmConfig, vmConfig } from './schema.ts'
import type { Vm } from './vms.ts'

/** The default is 60 s. After this time, the HA manager cuts the power of its VMs. */
export const SHUTDOWN_SECONDS = 3600

/** Finds what would fail only when the node is drained, or the VM is off. */
export async function assess(api: Api, vm: Vm, change: ProgramChange, guests: readonly Guest[]): Promise<Assessment> {
  const atNextStart = await api.get(`${vm.path}/config`, vmConfig)
  const host = (await api.get('/nodes', hostList)).find(({ node }) => node === vm.node) ?? { node: vm.node }
  const rights = await checkRights(api, vm, change)
  const ignoresShutdown = vm.status.status === 'running' && vm.config.acpi === '0' && !vm.status.agent
  const reasons = [
    ...rights.map(({ refusal }) => refusal),
    ...sizeRefusals(vm, atNextStart, change, host),
    ignoresShutdown && 'cannot be shut down; enable ACPI or the guest agent, and restart it',
    ...(await Promise.all(Object.values(atNextStart).map((setting) => whyIsoIsMissing(api, vm, setting)))),
  ]
  const warnings = [
    ...rights.map(({ warning }) => warning),
    balloonWarning(vm, atNextStart, change),
    await pendingWarning(api, vm),
    vm.status.ha?.managed && `HA cuts the power of a guest that has not shut down after ${SHUTDOWN_SECONDS} s`,
  ]
  return {
    refusals: reasons.filter(Boolean).map((reason) => `VM ${vm.vmid} ${reason}`),
    warnings: warnings.filter((warning) => typeof warning === 'string'),
    host: freeMemoryOf(host, guests),
  }
}

function* sizeRefusals(
  vm: Vm,
  config: VmConfig,
  change: ProgramChange,
  { node, maxcpu, maxmem }: Host,
): Generator<string> {
  const now = sizeOf(config)
  const { cpu, spareCpus, sockets, memoryMiB } = { ...now, ...change }
  const isTuned = Object.keys(config).some((key) => /^(numa\d+|affinity)$/.test(key))
  const isResized = cpu !== now.cpu || memoryMiB !== now.memoryMiB
  if (!maxcpu) yield `runs on ${node}, whose size is unknown; give the token the right Sys.Audit`
  else if (cpu + spareCpus > maxcpu) yield `would not start, because ${node} has only ${maxcpu} CPUs; choose fewer`
  if (maxmem && memoryMiB * 2 ** 20 > maxmem) yield `would have more memory than ${node}; choose less`
  if ((cpu + spareCpus) % sockets !== 0) yield `has ${sockets} sockets; add or remove the same number of CPUs in each`
  if (lowerBalloonOf(config) > memoryMiB)
    yield `has a minimum memory (balloon) of ${config.balloon} MiB, which exceeds the new memory; ${deleteBalloon(vm)}`
  if (isTuned && isResized)
    yield 'has NUMA cells or pinned CPUs; set the new size in Proxmox, and start the rollout again'
}

/** A running VM keeps a deleted ISO image open. */
async function whyIsoIsMissing(api: Api, { node }: Vm, setting: string): Promise<string | null> {
  const [, volume, storage] = /^(?:file=)?(([\w.-]+):iso\/[^,]+),.*media=cdrom/.exec(setting) ?? []
  if (!volume) return null
  try {
    await api.get(`/nodes/${node}/storage/${storage}/content/${encodeURIComponent(volume)}`, z.unknown())
    return null
  } catch (error) {
    const status = error instanceof StatusError ? error.status : null
    if (status === 403) return `needs ${volume} to start; give the token the right Datastore.Audit on ${storage}`
    if (status !== 500) throw error
    return `would not start without ${volume}, which ${node} cannot read; restore that image, or eject it`
  }
}

/**
 * Proxmox starts a guest with its minimum memory (`vm_start_nolock`), and the kubelet reads its memory only once.
 * This is no refusal, because the change may be an undo.
 */
function balloonWarning(vm: Vm, atNextStart: VmConfig, { memoryMiB }: ProgramChange): string | null {
  if (!memoryMiB || memoryMiB === sizeOf(vm.config).memoryMiB) return null
  const balloon = lowerBalloonOf(atNextStart)
  if (balloon === 0 || balloon > memoryMiB) return null
  if (balloon < memoryMiB)
    return `VM ${vm.vmid} starts with only its minimum memory (balloon) of ${balloon} MiB, so its node will probably fail the verification; ${deleteBalloon(vm)}`
  const fix = `To get the old minimum back afterwards, log in to ${vm.node} and run: qm set ${vm.vmid} --balloon ${balloon}`
  return `the minimum memory (balloon) of VM ${vm.vmid} will equal its memory, and so will follow a later resize or undo. ${fix}`
}

function deleteBalloon({ vmid, node }: Vm): string {
  return `first log in to ${node} and run: qm set ${vmid} --delete balloon`
}

async function pendingWarning(api: Api, { vmid, path }: Vm): Promise<string | null> {
  const rows = await api.get(`${path}/pending`, pendingList)
  const keys = rows.filter((row) => row.pending !== undefined || row.delete).map(({ key }) => key)
  return keys.length === 0 ? null : `the start of VM ${vmid} also applies its pending changes (${keys.join(', ')})`
}

/** The token may not see all guests. So the used memory counts if it is more than that of the visible ones. */
function freeMemoryOf({ node, maxmem, mem }: Host, guests: readonly Guest[]): Assessment['host'] {
  const running = guests.filter((guest) => guest.node === node && guest.status !== 'stopped')
  const assigned = running.reduce((sum, guest) => sum + (guest.maxmem ?? 0), 0)
  return maxmem ? { name: node, freeMemoryMiB: Math.floor((maxmem - Math.max(assigned, mem ?? 0)) / 2 ** 20) } : null
}
