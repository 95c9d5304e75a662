export interface Upgrade {
  readonly from: string
  readonly to: string
}
/** Each field is a folder. */
export interface ClusterPrograms {
  readonly oldNode: string
  readonly kubernetes: string
  readonly kubectl: string
  readonly etcd: string
  readonly packages: string
  readonly newContainerd: string
  readonly image: string
}
export const UPGRADE: Upgrade
export const DISRUPTIVE_UPGRADE: Upgrade
export const IMAGE: string
export function ensureClusterPrograms(upgrade: Upgrade): Promise<ClusterPrograms>
