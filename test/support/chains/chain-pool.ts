import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import { ScaleSetBed } from '../azure/scale-set-bed.ts'
import type { RolloutBed } from '../rollout/rollout-bed.ts'
import { HostsBed } from '../ssh/hosts-bed.ts'
import type { ChainPlan } from './chain-plan.ts'

/** `new` is the change that can be bad. `corrected` is a later change that is always good. */
export type Version = 'old' | 'new' | 'corrected'

/** A pool of workers, with the same handles for every strategy. */
export interface ChainPool {
  /** Returns the spec that gives this version to the pool. */
  spec(version: Exclude<Version, 'old'>): Promise<RolloutRequest>
  versionOf(machine: string): Version
  /** Returns a value that changes when the machine or its service stops or starts. */
  runOf(machine: string): unknown
  /** The job that would restart or replace all machines. Missing if it is the change itself, or has no pools. */
  readonly reboot?: true | 'replace'
  readonly canUndo: boolean
  readonly canCorrect: boolean
}

const OFFERINGS = { old: 'small', new: 'large', corrected: 'huge' }
const IMAGES = { old: '13.0.1', new: '13.2.0', corrected: '13.3.0' }

export function startChainPool(bed: RolloutBed, plan: ChainPlan): Promise<ChainPool> {
  if (plan.way === 'restart' || plan.way === 'powerCycle') return machines(bed, plan)
  return plan.way === 'services' || plan.way === 'reboot' ? hosts(bed, plan) : scaleSet(bed, plan)
}

async function machines(bed: RolloutBed, { way, size, atOnce: maxUnavailable }: ChainPlan): Promise<ChainPool> {
  const { cloud } = await bed.startCluster({ workers: size })
  const runOf = (name: string) => cloud.machine(name).upSince
  if (way === 'restart')
    return {
      ...{ runOf, reboot: true, canUndo: true, canCorrect: true },
      spec: async (version) => bed.spec({ pools: { worker: { offering: OFFERINGS[version], maxUnavailable } } }),
      versionOf: (name) => versionIn(OFFERINGS, cloud.machine(name).offering),
    }
  const firstRuns = new Map(bed.cluster.machines.map(({ name, upSince }) => [name, upSince]))
  return {
    ...{ runOf, canUndo: false, canCorrect: false },
    spec: async () => bed.spec({ pools: { worker: { maxUnavailable } }, reboot: true }),
    versionOf: (name) => (runOf(name) === firstRuns.get(name) ? 'old' : 'new'),
  }
}

async function scaleSet(bed: RolloutBed, { way, size, atOnce }: ChainPlan): Promise<ChainPool> {
  const azure = new ScaleSetBed(bed)
  await azure.startScaleSets({ workers: { capacity: size } })
  const isInPlace = way === 'reimage'
  const surge = way === 'replace' ? { maxSurge: atOnce, maxUnavailable: 0 } : { maxSurge: 0, maxUnavailable: atOnce }
  const limits = isInPlace ? { maxUnavailable: atOnce } : surge
  const machines = { ...azure.spec().machines, ...(isInPlace && { inPlace: 'reimage' }) }
  const instance = (name: string) =>
    azure.arm.scaleSets.instances('workers').find(({ computerName }) => computerName.toLowerCase() === name)
  return {
    ...{ reboot: isInPlace ? true : 'replace', canUndo: true, canCorrect: true },
    spec: async (version) => azure.spec({ machines, pools: { worker: { ...limits, imageVersion: IMAGES[version] } } }),
    versionOf: (name) => versionIn(IMAGES, instance(name)?.instance.imageVersion),
    runOf: (name) => instance(name)?.upSince,
  }
}

async function hosts(bed: RolloutBed, { way, size, atOnce }: ChainPlan): Promise<ChainPool> {
  const ssh = new HostsBed(bed)
  const names = Array.from({ length: size }, (_, index) => `w-${index + 1}`)
  await ssh.start({ nodes: names })
  // A worker reads the keys of the hosts at its start.
  await bed.stopWorker()
  return way === 'services' ? services(ssh, atOnce) : rebootedHosts(ssh, atOnce)
}

async function services(ssh: HostsBed, atOnce: number): Promise<ChainPool> {
  const install = (version: Version) => ssh.release.install({ nodes: { kubelet: { version: `release-${version}` } } })
  await install('old')
  await ssh.bed.startWorker()
  await ssh.roll({}, { serial_nodes: '100%' })
  await ssh.bed.stopWorker()
  const program = (name: string) => readFileSync(join(ssh.hosts.host(name).root, 'usr/local/bin/kubelet'), 'utf8')
  const versionOf = (name: string) => /release-(old|new|corrected)/.exec(program(name))?.[1] as Version
  return {
    ...{ versionOf, runOf: versionOf, canUndo: false, canCorrect: true },
    spec: (version) => install(version).then(() => ssh.spec({}, { serial_nodes: atOnce })),
  }
}

function rebootedHosts({ bed, hosts }: HostsBed, atOnce: number): ChainPool {
  const nodes = hosts.hosts.map(({ name, address }) => `${name}=${address}`)
  const machines = { provider: 'ssh', nodes, serial_nodes: atOnce }
  const runOf = (name: string) => hosts.host(name).boots
  return {
    ...{ runOf, canUndo: false, canCorrect: false },
    spec: async () => bed.spec({ machines, reboot: true, machineTimeout: '150s' }),
    versionOf: (name) => (runOf(name) > 1 ? 'new' : 'old'),
  }
}

function versionIn(values: Record<Version, string>, value: string | undefined): Version {
  return (['new', 'corrected'] as const).find((version) => values[version] === value) ?? 'old'
}
