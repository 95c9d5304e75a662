import type { SimulatedMachine } from '../../../simulation/cloud/cloud-state.ts'
import { type KubeletScript, NO_ODDITIES } from '../../../simulation/kubelets/kubelet-script.ts'
import type { RolloutBed } from '../rollout/rollout-bed.ts'

/**
 * Makes the kubelet of each machine misbehave while the machine has the change. So the damage spreads with the change,
 * and ends with an undo. Returns a function that repairs the cause on all machines.
 */
export function makeChangeBad(
  bed: RolloutBed,
  hasChange: (machine: SimulatedMachine) => boolean,
  damage: Partial<KubeletScript>,
): () => void {
  const { cloud, kubelets, name } = bed.cluster
  const healthy = Object.fromEntries(Object.entries(NO_ODDITIES).filter(([key]) => key in damage))
  const follow = (machine: SimulatedMachine) => kubelets.script(machine.name, hasChange(machine) ? damage : healthy)
  const unsubscribe = cloud.machineChanges.subscribe(follow)
  for (const machine of cloud.machinesOf(name)) follow(machine)
  return () => {
    unsubscribe()
    for (const machine of cloud.machinesOf(name)) kubelets.script(machine.name, healthy)
  }
}

export function hasOffering(offering: string): (machine: SimulatedMachine) => boolean {
  return (machine) => machine.offering === offering
}

/** Returns the offerings of all machines, in the order of their creation. */
export function offerings(bed: RolloutBed): string[] {
  return bed.cluster.cloud.machinesOf(bed.cluster.name).map(({ offering }) => offering)
}
