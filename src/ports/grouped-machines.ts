import type { GroupModel } from '../core/group-model.js'
import type { Deadline } from './deadline.js'
import { capable, type Machines, type Operation, type RestartableMachines } from './machines.js'

/** A group of machines that the provider creates from one model, such as an Azure scale set. */
export interface MachineGroup {
  readonly id: string
  /** How many machines the provider keeps in the group. */
  readonly capacity: number
  /** Every write to the group changes this version. */
  readonly version: string
  /** The operation in progress on the group, or null. While there is one, `capacity` may be out of date. */
  readonly operation: string | null
  readonly model: GroupModel
}

/** Machines that the provider creates from the model of a group. */
export interface GroupedMachines extends Machines {
  /** The pause between two calls of `list` during a long wait, in milliseconds. */
  readonly pollPauseMs: number
  /** Returns the groups as the last `list` found them, also those without machines. Sends no request. */
  listedGroups(): MachineGroup[]
  /** Throws a `PortError` of kind `notFound` if the group does not exist. */
  group(id: string, signal: Deadline): Promise<MachineGroup>
  /**
   * Changes the model. Existing machines do not change. Throws a `PortError` of kind `conflict` if the group has
   * changed since `group` was read.
   */
  setModel(group: MachineGroup, change: Partial<GroupModel>, signal: Deadline): Promise<Operation>
}

/** Machines that noderoll can update to the current model of their group without replacing them. */
export interface RenewableMachines extends RestartableMachines, GroupedMachines {
  /** Gives a stopped machine the size and the other settings of the model. The machine may keep its old root disk. */
  applyModel(id: string, signal: Deadline): Promise<Operation>
  /** Creates the root disk of a machine again, from the image of the model. The provider may then start the machine. */
  reimage(id: string, signal: Deadline): Promise<Operation>
}

export function grouped(machines: Machines): GroupedMachines {
  return capable<GroupedMachines>(machines, 'setModel', 'change the model of a group of machines')
}

/** Returns an empty list if the provider has no groups. */
export function listedGroups(machines: Machines): MachineGroup[] {
  return 'setModel' in machines ? grouped(machines).listedGroups() : []
}

export function renewable(machines: Machines): RenewableMachines {
  return capable<RenewableMachines>(machines, 'reimage', 'reimage machines')
}
