import type { PoolSettings } from '../model/pool.ts'

/** The settings with which the provider creates the machines of a group, such as a scale set. Null means unknown. */
export interface GroupModel {
  readonly offering: string
  readonly rootDiskGiB: number | null
  readonly imageVersion: string | null
}

/** Returns the fields of the model that must change to match the requested settings, or null if none must change. */
export function modelChange(asked: PoolSettings, model: GroupModel): Partial<GroupModel> | null {
  const { offerings, rootDiskGiB, imageVersion = null } = asked
  const [offering] = offerings === null || offerings.includes(model.offering) ? [] : offerings
  const change = {
    ...(offering === undefined ? {} : { offering }),
    ...(rootDiskGiB === null || (model.rootDiskGiB ?? 0) >= rootDiskGiB ? {} : { rootDiskGiB }),
    ...(imageVersion === null || model.imageVersion === imageVersion ? {} : { imageVersion }),
  }
  return Object.keys(change).length === 0 ? null : change
}

/** Returns the offering to try if the provider has no capacity for `failed`, or null. */
export function nextOffering(offerings: PoolSettings['offerings'], failed: string): string | null {
  const list = [...new Set(offerings)]
  return list.includes(failed) ? (list[list.indexOf(failed) + 1] ?? null) : null
}
