import type { MachineType } from '../../src/core/model/machine.ts'
import type { SimulatedTaint } from '../cloud/cloud-state.ts'

/** Role of a VM in its Kubernetes cluster. ARM responses do not contain this data. */
export interface ArmNode {
  readonly cluster: string
  readonly type: MachineType
  readonly labels: Readonly<Record<string, string>>
  readonly taints: readonly SimulatedTaint[]
  readonly etcdMember: boolean
  /** For a cluster without Azure's cloud controller manager, such as `k3s://w-1`. */
  readonly providerId?: string
}
