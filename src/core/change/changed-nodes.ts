import { reachedBy } from '../cluster/reach.ts'
import type { Change } from '../model/change.ts'
import type { ChangedHost } from '../model/changed-host.ts'
import type { ChangedNode } from '../model/last-stop.ts'
import { keyOf } from '../model/machine-key.ts'
import { nameOf, type PooledMachine } from '../model/member.ts'
import { NO_SETTINGS } from '../model/pool.ts'
import { settingDifferences } from '../pools/differences.ts'
import { byMachine } from './earlier-settings.ts'

const MOST_NODES = 5
const NAMED_PACKAGES = 2
const FIELDS = {
  offerings: 'offering',
  rootDiskGiB: 'rootDiskGiB',
  imageVersion: 'imageVersion',
  affinityGroups: 'affinityGroups',
} as const

/** Returns what the failed changes have done to the nodes on which a step or a pod has failed. */
export function changedNodesOf(changes: readonly Change[], members: readonly PooledMachine[]): ChangedNode[] {
  const suspects = changes.flatMap(({ failure, failedPods = [] }) => [
    ...failedPods.map(({ node }) => node),
    ...(failure?.nodes ?? []),
  ])
  const isSuspect = (member: PooledMachine): boolean => suspects.includes(nameOf(member))
  const hasSuspect = changes.some((change) => reachedBy(change, members).some(isSuspect))
  const all = changes.flatMap((change) => {
    const { failure } = change
    if (failure === null || change.isUndone) return []
    if (failure.hosts !== undefined) return failure.hosts.map(ofHost)
    const named = reachedBy(change, members).filter((member) => !hasSuspect || isSuspect(member))
    return named.slice(0, MOST_NODES).map((member) => ofMachine(change, member))
  })
  return all.filter(({ changes }) => changes.length > 0).slice(0, MOST_NODES)
}

export function ofMachine({ settings, models }: Change, member: PooledMachine): ChangedNode {
  const { machine } = member
  const ofPool = settings?.earlier ? byMachine(settings.earlier).get(keyOf(machine.id)) : settings?.from
  const before = (machine.group ? models[machine.group.id]?.from : ofPool) ?? NO_SETTINGS
  const changes = settingDifferences(machine, before).map(({ kind, has, wants }) => ({
    what: FIELDS[kind],
    from: [wants].flat().join(', '),
    to: [has].flat().join(', '),
  }))
  const hasGrown = (before.rootDiskGiB ?? Number.POSITIVE_INFINITY) < (machine.rootDiskGiB ?? 0)
  const disk = { what: FIELDS.rootDiskGiB, from: String(before.rootDiskGiB), to: String(machine.rootDiskGiB) }
  return { name: nameOf(member), changes: hasGrown ? [...changes, disk] : changes }
}

function ofHost({ name, effect: { kernel, packages = [], unlistedPackages = 0 } }: ChangedHost): ChangedNode {
  const ofKernel = kernel && kernel.from !== kernel.to ? [{ what: 'kernel', ...kernel }] : []
  // The line of the kernel already stands for its packages.
  const others = packages.filter((one) => ofKernel.length === 0 || !/^(linux|kernel)(-|$)/.test(one.name))
  const named = others.slice(0, NAMED_PACKAGES).map(({ name: what, from, to }) => ({ what, from, to }))
  const morePackages = packages.length - named.length + unlistedPackages
  return { name, changes: [...ofKernel, ...named], ...(morePackages > 0 && { morePackages }) }
}
