import { partsOf } from './ids.ts'

/** By default, AKS names the resource group of its nodes `MC_<group>_<cluster>_<region>`. */
const AKS_GROUP = /^mc_.+_.+_.+$/
const AKS_TAG = 'aks-managed-'
const CLUSTER_API_TAG = 'sigs.k8s.io_cluster-api-provider-azure_'

interface Resource {
  readonly id: string
  readonly tags?: Readonly<Record<string, string>> | null | undefined
}

/** Returns the tool that has created a VM or scale set, and that works against changes by noderoll (VMSS-10). */
export function managerOf({ id, tags }: Resource): 'AKS' | 'Cluster API' | null {
  const hasTagWith = (prefix: string): boolean =>
    Object.keys(tags ?? {}).some((name) => name.toLowerCase().startsWith(prefix))
  if (hasTagWith(AKS_TAG) || AKS_GROUP.test(partsOf(id).group)) return 'AKS'
  return hasTagWith(CLUSTER_API_TAG) ? 'Cluster API' : null
}

export function sayBelongsToAks(what: string): string {
  return `${what} belongs to AKS, which reverts changes by other tools; upgrade the node pool with "az aks nodepool upgrade"`
}
