import { z } from 'zod'
import { portErrorKind } from '../../ports/errors.ts'
import type { AzureClient } from '../azure/client.ts'
import { instanceView } from '../azure/schema.ts'
import type { AzureVm } from './schema.ts'

const statusAnswer = z.object({ id: z.string(), instanceView })

/** For fewer VMs, noderoll reads each VM. */
const LEAST_VMS = 20
/** In a large subscription, the list would need more requests than it saves. */
const LISTED_PER_VM = 10

/**
 * Returns the instance views of these VMs, by id in lower case, as far as one list can supply them. Azure offers that
 * list only for the whole subscription, and the role may forbid it.
 */
export async function listInstanceViews(
  client: AzureClient,
  vms: readonly AzureVm[],
  signal: AbortSignal,
): Promise<Map<string, AzureVm['instanceView']>> {
  if (vms.length < LEAST_VMS) return new Map()
  const missing = new Set(vms.map(({ id }) => id.toLowerCase()))
  try {
    const listed = await client.list('list the power states of VMs', statusAnswer, signal, async function* (compute) {
      let left = vms.length * LISTED_PER_VM
      for await (const vm of compute.virtualMachines.listAll({ statusOnly: 'true' })) {
        if (missing.delete(vm.id?.toLowerCase() ?? '')) yield vm
        if (missing.size === 0 || --left === 0) return
      }
    })
    return new Map(listed.map((vm) => [vm.id.toLowerCase(), vm.instanceView]))
  } catch (error) {
    // The list is only a shortcut. The reads of single VMs report an error that concerns them too.
    if (portErrorKind(error) === null) throw error
    return new Map()
  }
}
