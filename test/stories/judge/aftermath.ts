// What a stop at a bad change leaves of the apps.

import type { Harm } from '../story.ts'
import { AT_BAD_CHANGE, type End, type Run } from '../story.ts'
import type { RunningApp } from '../world/app.ts'
import type { Machine } from '../world/machine.ts'
import type { World } from '../world/world.ts'
import type { Count } from './census.ts'

/** A DaemonSet has a pod on each node, so only an undo or a repair can help it. */
export function leftAtStop(counts: readonly Count[], world: World): Harm[] {
  const short = counts.filter(({ app, hurt, lost }) => app.kind !== 'DaemonSet' && hurt.length > 0 && lost > 0)
  return short.flatMap((count) => {
    const how = whyItStays(count, world)
    const kinds: Harm['kind'][] = ['apps_short_at_stop']
    if (count.sound === 0) kinds.push('apps_down_at_stop')
    if (count.sound === 0 && how === 'beside room') kinds.push('apps_down_beside_room')
    return kinds.map((kind) => ({ kind, app: count.app.name, how }))
  })
}

/** For a retry without a repair after a stop for workloads: the further machines that it has changed. */
export function retryMachinesOf(
  last: End | undefined,
  run: Run,
  { changed }: Pick<End, 'changed'>,
): number | undefined {
  const hadFailed = last?.verdict === AT_BAD_CHANGE && ['WorkloadsUnhealthy', 'SoakFailed'].includes(last.type)
  if (!hadFailed || run.first === 'repair' || run.size || run.follows || run.spec?.undo) return undefined
  return changed.length - last.changed.length
}

export function spreadByRetry({ type, retryMachines }: Pick<End, 'type' | 'retryMachines'>): Harm[] {
  if (retryMachines === undefined || (type !== 'done' && retryMachines <= 0)) return []
  return [{ kind: 'retries_spread', app: 'any', how: type === 'done' ? 'done' : 'further machines' }]
}

function whyItStays({ app, hurt }: Count, world: World): string {
  if (hurt.every((pod) => world.faults.isCutOff(pod))) return 'client of a moved pod'
  if (app.given.pinnedTo) return 'pinned'
  const unchanged = [...world.machines.values()].filter(({ isUp, isChanged }) => isUp && !isChanged)
  if (unchanged.length === 0) return 'no unchanged node'
  return unchanged.some((machine) => couldRun(machine, app, world)) ? 'beside room' : 'no room'
}

function couldRun(machine: Machine, app: RunningApp, { kubelets, room }: World): boolean {
  const others = kubelets.on(machine).flatMap((pod) => (pod.app && pod.app.kind !== 'DaemonSet' ? pod.app : []))
  const taken = [app, ...others].reduce((sum, { given }) => sum + (given.fillsNode ? room : 1), 0)
  const { onlyOn = [machine.name], apart, zone = machine.zone } = app.given
  const isAllowed = onlyOn.includes(machine.name) && !(apart && others.includes(app)) && !machine.isCordonedByHand
  const failsThere = app.kind !== 'StatefulSet' && app.place?.on === machine.name
  return taken <= room && isAllowed && zone === machine.zone && !failsThere
}
