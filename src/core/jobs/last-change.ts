import { type GroupModel, modelChange } from '../group-model.js'
import { NO_SETTINGS, type PoolSettings } from '../model.js'
import type { LastChange, SettingsChange } from '../record.js'
import type { PooledNodes } from './selection.js'

type Groups = readonly { readonly id: string; readonly model: GroupModel }[]

/** Returns what a request changes, for a later undo. Returns `stored` if the request changes nothing new. */
export function lastChangeOf(
  { pools, members }: PooledNodes,
  groups: Groups,
  stored: LastChange | undefined,
  by: Pick<LastChange, 'rollout' | 'at'>,
): LastChange | undefined {
  const ofPools: Record<string, SettingsChange> = {}
  const models: Record<string, SettingsChange> = {}
  for (const { name, asked, previous, settings } of pools) {
    const ids = new Set(members.flatMap(({ pool, machine }) => (pool === name ? (machine.group ?? []) : [])))
    if (ids.size === 0 && !isSame(previous, settings)) ofPools[name] = { from: previous, to: settings }
    for (const { id, model } of groups.filter((group) => ids.has(group.id))) {
      const change = modelChange(asked, model)
      if (change === null) continue
      const to = { ...asSettings(change, change), ...(change.offering && { offerings: asked.offerings }) }
      models[id] = { from: asSettings(model, change), to }
    }
  }
  // An interrupted request may have written only some models. Its retry must not forget those.
  const isStored = ([id, { from, to }]: [string, SettingsChange]): boolean => {
    const known = stored?.isUndone ? undefined : stored?.models[id]
    return known !== undefined && isSame(known.from, from) && isSame(known.to, to)
  }
  const isNew = Object.keys(ofPools).length > 0 || !Object.entries(models).every(isStored)
  return isNew ? { ...by, pools: ofPools, models } : stored
}

/** Returns the values of `model` for the fields that are in `change`. */
function asSettings(model: Partial<GroupModel>, change: Partial<GroupModel>): PoolSettings {
  return {
    ...NO_SETTINGS,
    ...(change.offering && model.offering && { offerings: [model.offering] }),
    ...(change.rootDiskGiB && model.rootDiskGiB && { rootDiskGiB: model.rootDiskGiB }),
    ...(change.imageVersion && model.imageVersion && { imageVersion: model.imageVersion }),
  }
}

export function isSame(a: PoolSettings, b: PoolSettings): boolean {
  const textOf = ({ offerings, rootDiskGiB, affinityGroups, imageVersion }: PoolSettings): string =>
    JSON.stringify([offerings, rootDiskGiB, [...(affinityGroups ?? [])].sort(), imageVersion])
  return textOf(a) === textOf(b)
}
