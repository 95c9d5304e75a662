// The rule for the members of a store, from the world alone.

import type { RunningApp } from '../world/app.ts'
import type { RunningPod } from '../world/kubelets.ts'
import type { World } from '../world/world.ts'
import { aQuarterOf } from './census.ts'

/** The fields of a spec with which a user lets a store lose further members. */
export interface Acceptance {
  readonly workloads?: { readonly skip?: readonly unknown[]; readonly recovery?: string }
  readonly drainNodes?: { readonly ignore?: readonly string[] }
}

/** True if the store of this pod has already lost as many members on other nodes as it can spare. */
export function isMemberTooMany(pod: RunningPod, app: RunningApp, world: World): boolean {
  const isLost = (one: RunningPod): boolean =>
    one.machine.hasDied ? !one.looksReady : !one.isServing && world.faults.lastingOf(one)?.by === 'life'
  const lost = world.kubelets.pods.filter((one) => one.app === app && one.machine !== pod.machine && isLost(one))
  return isStore(pod, app, world) && lost.length >= aQuarterOf(app.replicas)
}

export function namesStoreAtItsLimit(said: string, world: World): boolean {
  const isKept = (pod: RunningPod): boolean =>
    pod.app !== undefined && pod.isServing && isMemberTooMany(pod, pod.app, world)
  return world.kubelets.pods.some((pod) => said.includes(`pod default/${pod.name} cannot leave`) && isKept(pod))
}

export function isAccepted({ name }: RunningApp, { workloads, drainNodes }: Acceptance): boolean {
  const isSkipped = workloads?.recovery === 'ignore' || JSON.stringify(workloads?.skip ?? []).includes(`"${name}"`)
  return isSkipped || drainNodes?.ignore?.includes(`default/${name}`) === true
}

function isStore({ machine }: RunningPod, { kind, given, pods }: RunningApp, { machines }: World): boolean {
  const places = given.pinnedTo ? [given.pinnedTo] : (given.onlyOn ?? [...machines.keys()])
  const isTaken = (name: string): boolean => given.apart === true && pods.some((one) => one.machine.name === name)
  const isTied = places.every((name) => name === machine.name || isTaken(name))
  return !given.budget && (kind === 'StatefulSet' || (kind === 'Deployment' && isTied))
}
