// What a person does to a machine between its drain and its uncordon.

import { NODES } from '../../../simulation/kubernetes/kinds/node.ts'
import { NEW_SIZE } from '../sizes.ts'
import { sleep } from '../virtual/clock.ts'
import type { World } from './world.ts'

const READY_MS = 10_000

export interface Patch {
  /** The pause before each reboot. Default: one reboot, at once. Without any, the change acts at once. */
  readonly reboots?: readonly number[]
  /** The person deletes the Node while its machine is off. The kubelet then registers a new one, without a cordon. */
  readonly deletesNode?: true
}

/** Brings the change of the story to a machine. Resolves when the machine has its power back for the last time. */
export async function patch(world: World, name: string, { reboots = [0], deletesNode }: Patch = {}): Promise<void> {
  const machine = Object.assign(world.machine(name), { offering: NEW_SIZE, rebootsAhead: reboots.length })
  if (reboots.length === 0) machine.isChanged = true
  for (const pause of reboots) {
    if (pause > 0) await sleep(pause * 1000)
    world.trace(`* ${name} reboots`)
    const stopped = machine.stop()
    const node = world.store.find(NODES, '', name)
    if (deletesNode && node) world.store.remove(NODES, node)
    machine.hasNewNode ||= deletesNode === true
    await stopped
    await machine.start()
    machine.rebootsAhead--
  }
}

export async function uncordonWhenReady(world: World, name: string): Promise<void> {
  const machine = world.machine(name)
  while (machine.rebootsAhead > 0) await sleep(1_000)
  await sleep(READY_MS)
  await machine.setCordon(false)
}
