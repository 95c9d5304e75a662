import type { World } from '../world/world.ts'

/** An etcd member and an API server on each control node. They are healthy while their machine is up. */
export function controlPlaneOf(world: World): object {
  const memberOf = (name: string, isUp: boolean) => {
    const state = { health: isUp ? 'healthy' : 'unhealthy', caughtUp: isUp, behind: 0, alarms: [] }
    return { id: name, name, learner: false, leader: false, ...state }
  }
  const servers = () => [...world.machines.values()].filter(({ isControl }) => isControl)
  return {
    members: async () => ({ kind: 'members', members: servers().map(({ name, isUp }) => memberOf(name, isUp)) }),
    apiServer: async (name: string) =>
      world.machine(name).isUp ? { kind: 'ok' } : { kind: 'notOk', why: 'it is off' },
    handOverFrom: async () => ({ kind: 'notLeading' }),
  }
}
