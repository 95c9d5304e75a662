import { attention, type Finding } from '../findings/finding.ts'
import { sayDifferences } from '../model/difference.ts'
import type { Machine } from '../model/machine.ts'
import type { Member } from '../model/member.ts'
import type { PoolSettings } from '../model/pool.ts'
import type { Problem } from '../model/problem.ts'
import { type GroupModel, modelChange } from './group-model.ts'

interface Group {
  readonly id: string
  readonly model: GroupModel
}

interface Pools {
  readonly pools: readonly { readonly name: string; readonly settings: PoolSettings }[]
  readonly members: readonly Member[]
}

/** Refuses pools that share a group, but need different models. */
export function sharedModelProblems(groups: readonly Group[], { pools, members }: Pools): Problem[] {
  return groups.flatMap(({ id, model }) => {
    const sharing = pools.filter(({ name }) =>
      members.some(({ pool, machine }) => pool === name && machine.group?.id === id),
    )
    const last = { ...model }
    for (const { settings } of sharing) Object.assign(last, modelChange(settings, last))
    if (sharing.every(({ settings }) => modelChange(settings, last) === null)) return []
    const where = sharing.map(({ name }) => `pools.${name}`).join(', ')
    return [
      {
        where,
        what: `have different settings, but share scale set ${id}`,
        fix: 'write the same settings for these pools',
      },
    ]
  })
}

/** Names the groups without machines whose model has other settings. Without a Node, their pool is unknown. */
export function emptyGroupWarnings(
  groups: readonly Group[],
  { pools, machines }: Pick<Pools, 'pools'> & { readonly machines: readonly Machine[] },
): Finding[] {
  const asked = pools.map(({ settings }) => settings).filter(isForModel)
  return groups
    .filter(({ id }) => !machines.some(({ group }) => group?.id === id))
    .filter(({ model }) => asked.length > 0 && asked.every((settings) => modelChange(settings, model) !== null))
    .map(({ id }) =>
      attention(
        'emptyScaleSet',
        id,
        `scale set ${id} has no instances, so it is in no pool and keeps its old model`,
        'change the model yourself before the scale set grows',
      ),
    )
}

/** Names the groups that keep the settings of a failed rollout, because an autoscaler would spread them. */
export function keptModelWarnings(groups: readonly Group[], { pools, members }: Pools): string[] {
  return groups.flatMap(({ id, model }) => {
    const old = members.find(({ machine, need }) => machine.group?.id === id && need.behind.length > 0)
    const settings = pools.find(({ name }) => name === old?.pool)?.settings
    if (settings === undefined || !isForModel(settings) || modelChange(settings, model) !== null) return []
    return `scale set ${id} keeps its new model (${sayDifferences(old?.need.behind ?? [])}), and new instances get it. To go back, start a rollout with the old settings`
  })
}

function isForModel({ offerings, rootDiskGiB, imageVersion }: PoolSettings): boolean {
  return offerings !== null || rootDiskGiB !== null || imageVersion !== undefined
}
