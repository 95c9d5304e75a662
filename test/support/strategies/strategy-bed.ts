import type { StrategyName } from '../../../src/core/model/machine.ts'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import { useNewImage } from '../azure/new-image.ts'
import { ScaleSetBed } from '../azure/scale-set-bed.ts'
import type { RolloutBed } from '../rollout/rollout-bed.ts'
import { HostsBed } from '../ssh/hosts-bed.ts'

/** An out-of-date pool of workers, with the same handles for every strategy. */
export interface OldPool {
  /** Returns a spec that changes `atOnce` nodes at the same time. */
  spec(atOnce: number, changes?: Partial<RolloutRequest>): RolloutRequest
  /** Returns the old nodes that were ever stopped, deleted or restarted. */
  takenDown(): Promise<string[]>
  /** Returns the nodes whose machines have the new size, image or files now. */
  upToDate(): Promise<string[]>
  /** Returns the nodes whose machines are off. */
  off(): string[]
}

export type Way = Exclude<StrategyName, 'powerCycle' | 'reboot'> | 'replace without surge'

export function startOldPool(bed: RolloutBed, way: Way, size: number): Promise<OldPool> {
  const names = Array.from({ length: size }, (_, index) => `w-${index + 1}`)
  if (way === 'restart') return machines(bed, names)
  return way === 'services' ? hosts(bed, names) : scaleSet(bed, way, size)
}

async function machines(bed: RolloutBed, names: string[]): Promise<OldPool> {
  const { cloud } = await bed.startCluster({ workers: names.length })
  return {
    spec: (maxUnavailable, changes) =>
      bed.spec({ pools: { worker: { offering: 'large', maxUnavailable } }, ...changes }),
    takenDown: async () => names.filter((name) => bed.acts().includes(`stop ${name}`)),
    upToDate: async () => names.filter((name) => cloud.machine(name).offering === 'large'),
    off: () => names.filter((name) => cloud.machine(name).power !== 'running'),
  }
}

async function scaleSet(bed: RolloutBed, way: Way, capacity: number): Promise<OldPool> {
  const azure = new ScaleSetBed(bed)
  await azure.startScaleSets({ workers: { capacity } })
  useNewImage(azure)
  const old = azure.nodeNames()
  const got = (call: string) =>
    old.filter((_, id) =>
      azure.arm.log.all().some((one) => one.effective && one.call === call && one.vm === `workers_${id}`),
    )
  const isInPlace = way === 'reimage'
  return {
    spec: (atOnce, changes) => {
      const surge =
        way === 'replace' ? { maxSurge: atOnce, maxUnavailable: 0 } : { maxSurge: 0, maxUnavailable: atOnce }
      const spec = azure.spec({ pools: { worker: isInPlace ? { maxUnavailable: atOnce } : surge }, ...changes })
      return isInPlace ? { ...spec, machines: { ...spec.machines, inPlace: 'reimage' } } : spec
    },
    takenDown: async () => got(isInPlace ? 'powerOffInstances' : 'deleteInstances'),
    upToDate: async () =>
      isInPlace ? got('reimageInstances') : azure.nodeNames().filter((name) => !old.includes(name)),
    off: () => azure.nodeNames().filter((name) => bed.cluster.cloud.machine(name).power !== 'running'),
  }
}

async function hosts(bed: RolloutBed, names: string[]): Promise<OldPool> {
  const ssh = new HostsBed(bed)
  await ssh.start({ nodes: names })
  await ssh.release.install({ nodes: { kubelet: { version: '1' } } })
  await bed.startWorker()
  await ssh.roll({}, { serial_nodes: names.length })
  await bed.stopWorker()
  const programs = () => Promise.all(names.map((name) => ssh.hosts.host(name).run('cksum </usr/local/bin/kubelet')))
  const [old] = await programs()
  await ssh.release.install({ nodes: { kubelet: { version: '2' } } })
  return {
    spec: (atOnce, changes) => ssh.spec(changes, { serial_nodes: atOnce }),
    takenDown: () => ssh.starts('kubelet').then((starts) => names.filter((_, index) => starts[index] !== 1)),
    upToDate: () => programs().then((now) => names.filter((_, index) => now[index] !== old)),
    off: () => [],
  }
}
