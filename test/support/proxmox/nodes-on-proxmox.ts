import { followVms } from '../platforms/follow-vms.ts'
import type { RolloutBed } from '../rollout/rollout-bed.ts'
import type { FakeProxmox } from './fake-proxmox.ts'

type Nodes = Pick<RolloutBed, 'cluster'> & { readonly kube: Pick<RolloutBed['kube'], 'api'> }

/** The options for a simulated cluster whose sizes have the names of `FakeProxmox.states`. */
export const PROXMOX_SIZES = {
  offerings: [
    { name: '2-2048', cpu: 2, memoryMiB: 2048 },
    { name: '4-4096', cpu: 4, memoryMiB: 4096 },
  ],
  machine: { offering: '2-2048', rootDiskGiB: 32 },
}

/** Gives each node a VM on a host of its own. Its simulated machine follows that VM until you call the result. */
export async function putNodesOnProxmox({ kube, cluster }: Nodes, pve: FakeProxmox): Promise<() => Promise<void>> {
  for (const [at, { metadata, status }] of (await kube.api.list('/api/v1/nodes')).entries()) {
    const config = `{**vm.config, 'ide2': 'none,media=cdrom', 'smbios1': 'uuid=${status.nodeInfo.systemUUID}'}`
    await pve.vmAfter(
      `pve.add_vm(${200 + at}, '${metadata.name}', node='pve${at + 1}', status='running', config=${config})`,
    )
  }
  return followVms(cluster, pve)
}
