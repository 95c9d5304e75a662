import type { DescribedMachine } from '../../ports/program.ts'
import { DriverError } from '../driver-error.ts'
import { type Found, readObjects, traversal } from './properties.ts'
import { DETAILS } from './refusals.ts'
import { field, isFault, type Reference, referenceIn } from './soap.ts'
import type { Api } from './vcenter.ts'
import { BASICS, describeVm, type Vm } from './vm.ts'

const TASKS = { Task: ['info.state', 'info.entity', 'info.descriptionId'] }
/** Shorter than the limit of a call, so that the error can name the remedy. */
const LIST_LIMIT_MS = 15_000
const TOO_SLOW = `vCenter did not list all VMs within ${LIST_LIMIT_MS / 1000} s; use a login that sees only the folder of the nodes (docs/vsphere.md)`

/** Lists all VMs that the user can see. */
export async function listVms(api: Api): Promise<DescribedMachine[]> {
  const endsAt = performance.now() + LIST_LIMIT_MS
  const scope =
    field('container', api.service('rootFolder')) + field('type', 'VirtualMachine') + field('recursive', true)
  const view = referenceIn((await api.call('CreateContainerView', api.service('viewManager'), scope))[0])
  const vmsAndTasks = traversal('ContainerView', 'view', traversal('VirtualMachine', 'recentTask'))
  const machines: DescribedMachine[] = []
  const tasks = new Map<string, string>()
  try {
    for await (const found of readObjects(api, view, { VirtualMachine: BASICS, ...TASKS }, vmsAndTasks)) {
      if (performance.now() > endsAt) throw new DriverError('unreachable', TOO_SLOW)
      const [machine, task] = [describeVm(found), nameIfActive(found)]
      if (machine) machines.push(machine)
      if (task) tasks.set(referenceIn(found.values['info.entity']).id, task)
    }
  } catch (error) {
    if (!isFault(error, 'ManagedObjectNotFound')) throw error
    throw new DriverError('unreachable', 'an object was deleted while vCenter listed the VMs; try again')
  } finally {
    // A view also ends with its session.
    await api.call('DestroyView', view).catch(() => undefined)
  }
  return machines.map((machine) => ({ ...machine, busy: tasks.get(machine.id) }))
}

/** Returns null only if the VM does not exist. */
export async function readVm(api: Api, id: string): Promise<Vm | null> {
  const reference = { type: 'VirtualMachine', id }
  // The tasks come first. Otherwise, one could end between the reads, and the VM would look idle in its old state.
  const [busy] = await readActiveTasks(api, reference)
  try {
    for await (const vm of readObjects(api, reference, {
      VirtualMachine: [...BASICS, ...DETAILS, 'config.changeVersion'],
    })) {
      if (vm.fault) throw vm.fault
      const machine = describeVm(vm)
      if (machine) return { ...vm, machine: { ...machine, busy } }
    }
  } catch (error) {
    if (isFault(error, 'ManagedObjectNotFound')) return null
    throw error
  }
  throw new DriverError('unreachable', `${id} is a template, or its settings are unavailable; check the VM in vCenter`)
}

/** Returns names such as `VirtualMachine.createSnapshot`. */
export async function readActiveTasks(api: Api, object: Reference): Promise<string[]> {
  const tasks: Found[] = []
  try {
    for await (const task of readObjects(api, object, TASKS, traversal(object.type, 'recentTask'))) tasks.push(task)
  } catch (error) {
    if (!isFault(error, 'ManagedObjectNotFound')) throw error
  }
  return tasks.flatMap((task) => nameIfActive(task) ?? [])
}

function nameIfActive({ values }: Found): string | null {
  const isActive = ['queued', 'running'].includes(values['info.state']?.textContent ?? '')
  return isActive ? values['info.descriptionId']?.textContent || 'a task' : null
}
