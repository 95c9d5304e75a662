import type { NodeRecord } from '../../core/model/node.ts'
import { PortError } from '../../ports/errors.ts'
import type { Recognize } from '../provider.ts'
import { partsOf } from './ids.ts'

/** Recognizes VMs and scale sets by the providerID that Azure's cloud controller writes. */
export const recognizeAzure: Recognize = async (workers) => {
  const machines = workers.flatMap(({ providerId }) => {
    const [id, subscriptionId] = /^azure:\/+subscriptions\/([^/]+)\/.*/.exec(providerId?.toLowerCase() ?? '') ?? []
    return id && subscriptionId ? [{ subscriptionId, ...partsOf(id) }] : []
  })
  const [first] = machines
  if (first === undefined) return null
  if (workers.some((node) => isOfAks(node, first.group))) {
    throw new PortError('refused', 'AKS manages these nodes, and reverts changes by other tools; use "az aks nodepool"')
  }
  const options = { subscriptionId: first.subscriptionId, resourceGroup: first.group }
  const advice = ['noderoll signs in to Azure like the Azure SDK, for example after "az login".']
  if (first.type !== 'virtualmachinescalesets') {
    const flexible = 'To replace the VMs of Flexible scale sets instead of restarting them, write provider: azure-vmss.'
    return { provider: 'azure-vm', options, advice: [...advice, flexible] }
  }
  const alike = machines.filter(({ group, type }) => group === first.group && type === first.type)
  const scaleSets = [...new Set(alike.map(({ name }) => name))].sort()
  return { provider: 'azure-vmss', options: { ...options, scaleSets }, advice }
}

/** AKS Engine, whose clusters their users manage, also sets the label `cluster`. A user can rename the group of AKS. */
function isOfAks({ labels }: NodeRecord, group: string): boolean {
  if (!('kubernetes.azure.com/cluster' in labels) || labels['kubernetes.azure.com/managed'] === 'false') return false
  return 'kubernetes.azure.com/agentpool' in labels || group.startsWith('mc_')
}
