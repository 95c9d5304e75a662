import { createActivities } from '../../../src/activities/create.js'
import type { World as Ports } from '../../../src/ports/connections.js'
import { asWorld, sleep } from '../virtual/clock.js'
import type { StoryWorker } from '../virtual/execution.js'
import type { World } from '../world/world.js'
import { kubernetesOf } from './cluster.js'

const READ_MS = 100

/** Returns the product's activities with an empty memory. A port that stories lack throws at its first use. */
export function startWorker(world: World): StoryWorker {
  const connections = { ...kubernetesOf(world), machines: machinesOf(world), controlPlane: null }
  const server = { server: 'virtual', namespace: 'default', host: 'localhost' }
  const ports = {
    connect: async () => connections,
    checkTarget: () => [],
    checkGateResources: () => [],
    executions: {
      ...server,
      chain: async () => 'closed',
      workers: async () => [null],
      unversionedWorkers: async () => [],
    },
    endpoints: { check: () => [] },
  }
  return { activities: createActivities(ports as unknown as Ports), whenLost: new Set() }
}

function machinesOf(world: World): object {
  /** An operation goes on without its worker. A lost worker never wakes from a sleep, and so gets no answer. */
  const operate = async (act: () => unknown): Promise<null> => {
    await asWorld(act)
    await sleep(1)
    return null
  }
  return {
    get: (id: string) => sleep(READ_MS).then(() => world.machine(id).facts),
    list: async () => ({ machines: [...world.machines.values()].map(({ facts }) => facts), groups: [] }),
    refusals: async () => [],
    clusterOperation: async () => null,
    power: {
      stop: (id: string) => operate(() => world.machine(id).stop()),
      start: (id: string) => operate(() => world.machine(id).start()),
    },
    resize: {
      setOffering: (id: string, offering: string) => operate(() => Object.assign(world.machine(id), { offering })),
    },
  }
}
