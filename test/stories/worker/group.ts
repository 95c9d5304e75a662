import type { GroupModel } from '../../../src/core/groups/group-model.ts'
import { asWorld, later, sleep } from '../virtual/clock.ts'
import type { Machine } from '../world/machine.ts'
import type { World } from '../world/world.ts'

const READ_MS = 100
const CREATE_MS = 35_000
const DELETE_MS = 20_000
const GROUP = 'group'

/** The machines as one scale set, whose instances get a new size only by their replacement. New ones are n-1, n-2 and so on. */
export function groupOf(world: World): object {
  const [deleting, protectedIds] = [new Set<string>(), new Set<string>()]
  let model: GroupModel = { offering: 'small', rootDiskGiB: 64, imageVersion: null }
  let [capacity, created, creating, version] = [world.machines.size, 0, 0, 0]

  const group = () => {
    const operation = creating > 0 ? 'updating' : null
    return { id: GROUP, capacity, version: String(version), operation, model, providerIdPrefix: 'simulated://lab/' }
  }
  const factsOf = ({ facts, offering, id }: Machine) => {
    const behind = offering === model.offering ? [] : [{ kind: 'offerings', has: offering, wants: [model.offering] }]
    const own = { id: GROUP, updatesBy: 'replace', behind, isProtected: protectedIds.has(id) }
    return { ...facts, operation: deleting.has(id) ? 'deleting' : null, group: own }
  }
  const write = async (act: () => unknown): Promise<null> => {
    version++
    await asWorld(act)
    await sleep(READ_MS)
    return null
  }
  const create = (): void => {
    creating++
    later(() => {
      creating--
      world.join(`n-${++created}`, { pool: world.story.pool ?? 'worker' }, model.offering)
    }, CREATE_MS)
  }
  const remove = (machine: Machine): void => {
    capacity--
    deleting.add(machine.id)
    for (const pod of world.kubelets.on(machine)) if (pod.isServing) world.takenDown.emit(pod)
    machine.fallSilent()
    later(() => machine.delete(), DELETE_MS)
  }

  return {
    list: async () => ({ machines: [...world.machines.values()].map(factsOf), groups: [group()] }),
    get: async (id: string) => {
      await sleep(READ_MS)
      const machine = world.machines.get(id)
      return machine ? factsOf(machine) : null
    },
    refusals: async () => [],
    clusterOperation: async () => null,
    groups: {
      pollPauseMs: 5_000,
      group: async () => group(),
      setModel: (_: unknown, change: Partial<GroupModel>) =>
        write(() => {
          model = { ...model, ...change }
        }),
      setCapacity: (_: unknown, wanted: number) =>
        write(() => {
          for (; capacity < wanted; capacity++) create()
        }),
      remove: (id: string) => write(() => deleting.has(id) || remove(world.machine(id))),
      setProtection: (id: string, isOn: boolean) =>
        write(() => (isOn ? protectedIds.add(id) : protectedIds.delete(id))),
    },
  }
}
