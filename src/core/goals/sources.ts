import { changeIn } from '../model/change.ts'
import type { EffectivePool } from '../pools/settings.ts'
import type { GoalFacts } from './goal.ts'

/** Hosts can get different files from one release, so a few of them stand for it. */
const SAMPLED_HOSTS = 5

/** Returns what the machines of a pool get apart from its settings: the models of its groups, or a release. */
export function sourcesOf(
  { members, machineGroups, changes }: GoalFacts,
  { name, asked }: EffectivePool,
): Record<string, string> {
  const machines = members.flatMap(({ pool, machine }) => (pool === name ? [machine] : []))
  const ofHosts = machines.flatMap(({ id, host }) => (host?.release === undefined ? [] : [[id, host.release] as const]))
  const ofGroups = machineGroups.flatMap(({ id, model }) => {
    const group = machines.find((machine) => machine.group?.id === id)?.group
    if (group === undefined) return []
    // noderoll itself moves on to the next offering of a list if the provider has no capacity.
    const offerings = asked.offerings ??
      changeIn(changes, name, 'settings')?.models[id]?.to.offerings ?? [model.offering]
    return [
      [`${id} offering`, offerings.join()],
      [`${id} image`, asked.imageVersion ?? model.imageVersion ?? ''],
      [`${id} bootstrap`, group.bootstrap ?? ''],
    ] as const
  })
  return Object.fromEntries([...ofHosts.slice(0, SAMPLED_HOSTS), ...ofGroups])
}
