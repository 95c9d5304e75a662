import { nameWithId, SHARED_NAMES, sharedNameBeforeId } from '../../core/cluster/cluster-name.ts'

export interface NameSources {
  readonly context: string
  /** The name of the cluster at its provider. */
  readonly atProvider: string | undefined
  /** Returns the uid of the namespace `kube-system`. */
  identity(): Promise<string>
}

/** Two clusters with one name would share a workflow id, so that each blocks the rollouts of the other. */
export async function nameForCluster({ context, atProvider = '', identity }: NameSources): Promise<string> {
  const name = clusterNameOf(context)
  const own = [name, clusterNameOf(atProvider)].find(isOwnName)
  return own ?? nameWithId(name, await identity())
}

/** A rollout would take the end of a name such as `cluster-20270104` for the id of another cluster. */
function isOwnName(name: string): boolean {
  return !SHARED_NAMES.includes(name) && sharedNameBeforeId(name) === undefined
}

/** kubeadm names a context `kubernetes-admin@prod`. */
export function clusterNameOf(context: string): string {
  const name = context
    .replace(/^.*[@/]/, '')
    .toLowerCase()
    .replace(/[^a-z0-9.]+/g, '-')
  return name.slice(0, 63).replace(/^[-.]+|[-.]+$/g, '') || 'cluster'
}
