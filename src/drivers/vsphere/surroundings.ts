import type { ProgramChange } from '../../ports/program.ts'
import { all, textAt } from '../xml.ts'
import { readActiveTasks } from './inventory.ts'
import { readIfVisible } from './properties.ts'
import { type Host, rightsOnVm, type Surroundings } from './refusals.ts'
import { field, type Reference, referenceIn } from './soap.ts'
import type { Api } from './vcenter.ts'
import { rootDiskOf, type Vm } from './vm.ts'

const ON_DATASTORE = ['Datastore.AllocateSpace']

/** Reads what the assessment of a change needs besides the VM. */
export async function readSurroundings(api: Api, vm: Vm, change: ProgramChange): Promise<Surroundings> {
  const host = await readHost(api, referenceIn(vm.values['runtime.host']))
  const missingRights = await readMissingRights(api, vm, rightsOnVm(vm, change))
  const datastore = referenceIn(all(rootDiskOf(vm), 'backing/datastore')[0])
  if (!change.rootDiskGiB || !datastore.id) return { host, missingRights, freeGiB: null }
  const { summary } = (await readIfVisible(api, datastore, ['summary'])) ?? {}
  missingRights.push(...(summary ? await readMissingRights(api, datastore, ON_DATASTORE) : ON_DATASTORE))
  return { host, missingRights, freeGiB: summary ? Math.floor(Number(textAt(summary, 'freeSpace')) / 2 ** 30) : null }
}

async function readHost(api: Api, host: Reference): Promise<Host | null> {
  const values = host.id ? await readIfVisible(api, host, ['name', 'summary.hardware']) : null
  const hardware = values?.['summary.hardware']
  if (!hardware) return null
  return {
    name: values.name?.textContent ?? host.id,
    threads: Number(textAt(hardware, 'numCpuThreads')),
    cpuMhz: Number(textAt(hardware, 'cpuMhz')),
    memoryMiB: Math.floor(Number(textAt(hardware, 'memorySize')) / 2 ** 20),
    entersMaintenance: (await readActiveTasks(api, host)).includes('HostSystem.enterMaintenanceMode'),
  }
}

async function readMissingRights(api: Api, object: Reference, rights: readonly string[]): Promise<string[]> {
  const question = field('entity', object) + field('sessionId', api.key) + field('privId', ...rights)
  const answers = await api.call('HasPrivilegeOnEntity', api.service('authorizationManager'), question)
  return rights.filter((_, at) => answers[at]?.textContent !== 'true')
}
