import { createActivities } from '../../../src/activities/create.ts'
import { noticeActivities } from '../../../src/activities/notice/notice-activities.ts'
import type { Target } from '../../../src/core/model/spec.ts'
import type { World as Ports } from '../../../src/ports/connections.ts'
import { onlyNodes } from '../../../src/providers/nodes/provider.ts'
import { asWorld, sleep } from '../virtual/clock.ts'
import type { StoryWorker } from '../virtual/execution.ts'
import type { Machine } from '../world/machine.ts'
import type { World } from '../world/world.ts'
import { kubernetesOf } from './cluster.ts'
import { controlPlaneOf } from './control-plane.ts'
import { groupOf } from './group.ts'
import { hostsOf } from './hosts.ts'

const READ_MS = 100

/** Returns the product's activities with an empty memory. A port that stories lack throws at its first use. */
export function startWorker(world: World): StoryWorker {
  const { cluster, records, drainRecords } = kubernetesOf(world)
  const shared = {
    records,
    cluster: { ...cluster, etcdReady: async () => ({ kind: 'ok' }) },
    controlPlane: world.story.control ? controlPlaneOf(world) : null,
  }
  const [ofVms, ofHosts] = [world.story.isGroup ? groupOf(world) : machinesOf(world), hostsOf(world)].map(
    (machines) => ({ ...shared, machines }),
  )
  const server = { server: 'virtual', namespace: 'default', host: 'localhost' }
  const ofNodes = async ({ machines }: Target) => {
    const connect = await onlyNodes.load('shared')
    return { ...shared, records: drainRecords, controlPlane: null, machines: await connect(machines, cluster as never) }
  }
  const ports = {
    connect: async (target: Target) =>
      target.machines.provider === 'nodes' ? ofNodes(target) : target.machines.provider === 'ssh' ? ofHosts : ofVms,
    checkTask: () => [],
    readTask: async () => ({ hash: 'patch', files: [] }),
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
  // This step reads the history from before a reset, and a story has none.
  const findLeftApiServer = async () => null
  const all = ports as unknown as Ports
  return { activities: { ...createActivities(all), ...noticeActivities(all), findLeftApiServer }, whenLost: new Set() }
}

function machinesOf(world: World): object {
  /** An operation goes on without its worker. A lost worker never wakes from a sleep, and so gets no answer. */
  const operate = async (act: () => unknown): Promise<null> => {
    await asWorld(act)
    await sleep(1)
    return null
  }
  const find = (id: string): Machine | undefined => [...world.machines.values()].find((one) => one.id === id)
  const machine = (id: string): Machine => world.machine(find(id)?.name ?? id)
  return {
    get: (id: string) => sleep(READ_MS).then(() => find(id)?.facts ?? null),
    list: async () => ({ machines: world.listed, groups: [] }),
    refusals: async () => [],
    clusterOperation: async () => null,
    power: {
      stop: (id: string) => operate(() => machine(id).stop()),
      start: (id: string) => operate(() => machine(id).start()),
    },
    resize: {
      setOffering: (id: string, offering: string) => operate(() => Object.assign(machine(id), { offering })),
      growRootDisk: (id: string, rootDiskGiB: number) => operate(() => Object.assign(machine(id), { rootDiskGiB })),
    },
  }
}
