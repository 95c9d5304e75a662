import { reachedBy } from '../cluster/reach.ts'
import type { Change } from '../model/change.ts'
import type { ChangedHost, WayBack } from '../model/changed-host.ts'
import { type Member, nameOf } from '../model/member.ts'
import { DONE, isBegun, progressOf } from '../model/task-progress.ts'
import type { Effect, PackageChange } from './effect.ts'

/** The ConfigMap stores them, and a stop prints a command for each. */
export const MOST_CHANGED_HOSTS = 5
const MOST_PACKAGES = 20

export interface HostEffect extends Effect {
  readonly waysBack?: readonly WayBack[]
}

/** Returns the hosts on which a failed task may have done harm. Those with a failed pod come first. */
export function suspectHosts(change: Change, members: readonly Member[]): Member[] {
  const { failure, failedPods = [] } = change
  const hasFailedPod = (member: Member): boolean => failedPods.some(({ node }) => node === nameOf(member))
  const isSuspect = (member: Member): boolean => {
    const progress = progressOf(change, member.machine.id)
    if (isBegun(progress)) return true
    return (
      progress === DONE && (hasFailedPod(member) || !failure?.nodes.length || failure.nodes.includes(nameOf(member)))
    )
  }
  return reachedBy(change, members)
    .filter(isSuspect)
    .sort((a, b) => Number(hasFailedPod(b)) - Number(hasFailedPod(a)))
}

export function changedHost(name: string, found: HostEffect): ChangedHost {
  const { kernel, packages, unlistedPackages = 0, waysBack = [] } = found
  const isUpgraded = ({ from, to }: PackageChange): number => Number(from !== null && to !== null)
  const listed = packages?.toSorted((a, b) => isUpgraded(b) - isUpgraded(a)).slice(0, MOST_PACKAGES)
  const unlisted = unlistedPackages + (packages?.length ?? 0) - (listed?.length ?? 0)
  const effect = {
    ...(kernel && { kernel }),
    ...(listed && { packages: listed }),
    ...(unlisted > 0 && { unlistedPackages: unlisted }),
  }
  return { name, effect, waysBack }
}
