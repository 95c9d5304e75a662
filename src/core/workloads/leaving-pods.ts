import type { Replicas } from './workload.js'

/**
 * Returns how many pods a DaemonSet needs on the machines that exist. Its status counts the Node of a deleted machine
 * only if its pods tolerate the taints of that Node. `lost` pods are on such Nodes, and `unready` pods on others.
 */
export function wantedWithoutLeaving({ ready, wanted }: Replicas, lost: number, unready: number): number {
  return Math.min(wanted, Math.max(wanted - lost, ready + unready))
}
