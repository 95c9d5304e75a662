import { mkdtemp } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connectTo } from '../demo/machines.ts'
import { type ArmCluster, type ArmClusterOptions, startArmCluster } from '../simulation/arm/arm-cluster.ts'
import { AZURE_CACHE_MS } from '../simulation/kubelets/cloud-controller.ts'
import type { PlanReport } from '../src/api/activities.ts'
import { azureEnvironment } from '../src/providers/azure/environment.ts'
import type { RolloutRequest } from '../src/spec/schema.ts'
import { BenchBed } from './bed.ts'
import { changedDefaults } from './changed-defaults.ts'
import { figure } from './figure.ts'
import { sized } from './size.ts'

// Measures noderoll at its default request rate, on a simulated Azure that enforces Azure's read limits.
// Arguments: the parts to run, `--nodes=N` for the rollouts, and `--speed=N` (1 is real time).
const PARTS = { plan, replace, resize }
const NODES = option('nodes') ?? sized({ full: 100, tiny: 2 })
const SLOTS = sized({ full: 10, tiny: 2 })
const PLANNED_VMS = sized({ full: 1_000, tiny: 25 })
/** In the rollouts, Azure's operations and limits and the request rate all run this many times as fast as usual. */
const SPEED = option('speed') ?? sized({ full: 10, tiny: 100 })
const SECONDS = { create: 90, delete: 45, deallocate: 40, update: 10, start: 20, boot: 75, settle: 5, retryAfter: 10 }
const WORKLOADS_TIMEOUT_SECONDS = 600

const named = process.argv.slice(2).filter((one) => !one.startsWith('--'))
const unknown = named.find((name) => !(name in PARTS))
if (unknown !== undefined) throw new Error(`${unknown} is not a valid part; use ${Object.keys(PARTS).join(', ')}`)
const bed = await BenchBed.open('embedded', SPEED)
try {
  for (const [name, run] of Object.entries(PARTS)) if (named.length === 0 || named.includes(name)) await run()
} finally {
  await bed.close()
}

/** The first plan of a worker, in real time. */
async function plan(): Promise<void> {
  await onAzure('plan', 1, { workers: PLANNED_VMS }, async (azure) => {
    const spec = await specOf(azure, 'azure-vm', { maxUnavailable: SLOTS })
    const startedAt = performance.now()
    const { nodeCount, refusals } = (await bed.execute('planRollout', spec, 'azure-plan')) as PlanReport
    if (nodeCount !== PLANNED_VMS) throw new Error(`${nodeCount} of ${PLANNED_VMS} nodes were planned: ${refusals}`)
    figure('azure', 'plan_1000_vms_seconds', (performance.now() - startedAt) / 1000, 's')
  })
}

async function replace(): Promise<void> {
  const prepare: ArmClusterOptions['prepare'] = (arm, resourceGroup) => {
    const size = arm.nodes.state.offerings[0]?.name ?? ''
    arm.addScaleSet({ name: 'w', resourceGroup, size, capacity: NODES, node: { cluster: 'bench' } })
  }
  await onAzure('replace', SPEED, { workers: 0, prepare }, async (azure) => {
    const spec = await specOf(azure, 'azure-vmss', { maxSurge: SLOTS })
    await roll('replace', azure, spec, SECONDS.create + SECONDS.delete)
  })
}

async function resize(): Promise<void> {
  await onAzure('resize', SPEED, { workers: NODES }, async (azure) => {
    const spec = await specOf(azure, 'azure-vm', { maxUnavailable: SLOTS })
    await roll('resize', azure, spec, SECONDS.deallocate + SECONDS.update + SECONDS.start)
  })
}

/** Compares a rollout with one that wastes no time. Prints the times as they would be without `SPEED`. */
async function roll(part: string, { arm }: ArmCluster, spec: RolloutRequest, operationSeconds: number): Promise<void> {
  arm.nodes.state.delays.bootMs = (SECONDS.boot * 1000) / SPEED
  const scaled = {
    verify: { settle: SECONDS.settle / SPEED },
    workloads: { timeout: WORKLOADS_TIMEOUT_SECONDS / SPEED },
  }
  const waits = changedDefaults('noderoll', SPEED === 1 ? {} : scaled)
  const { seconds, result } = await bed.roll({ ...spec, ...waits }, `azure-${part}`)
  if (result.done.count !== NODES) throw new Error(`${result.done.count} of ${NODES} nodes were rolled`)
  const physical = Math.ceil(NODES / SLOTS) * (operationSeconds + SECONDS.boot + SECONDS.settle)
  figure('azure', `${part}_wall`, seconds * SPEED, 's')
  figure('azure', `${part}_physical`, physical, 's')
  figure('azure', `${part}_wall_over_physical`, (seconds * SPEED) / physical, 'ratio')
}

/** Runs `measure` on a new Azure. Then prints how many requests Azure has received, and how many it has throttled. */
async function onAzure(
  part: string,
  speed: number,
  machines: Pick<ArmClusterOptions, 'workers' | 'prepare'>,
  measure: (azure: ArmCluster) => Promise<void>,
): Promise<void> {
  const ms = (seconds: number): number => (seconds * 1000) / speed
  const azure = await startArmCluster({
    ...{ kubernetes: bed.kube.accessOf('admin'), cluster: 'bench', resourceGroup: `rg-${part}`, ...machines },
    minuteMs: ms(60),
    // The header `Retry-After` has only whole seconds.
    retryAfterSeconds: Math.round(SECONDS.retryAfter / speed),
    delays: {
      ...{ createMs: ms(SECONDS.create), deleteMs: ms(SECONDS.delete), deallocateMs: ms(SECONDS.deallocate) },
      ...{ updateMs: ms(SECONDS.update), startMs: ms(SECONDS.start) },
    },
    kubelets: { nodeStaysMs: AZURE_CACHE_MS / speed },
  })
  await connectTo(azure, await mkdtemp(join(tmpdir(), 'noderoll-bench-')))
  const rate = { NODEROLL_AZURE_REQUESTS_PER_SECOND: String(azureEnvironment({}).requestsPerSecond * speed) }
  Object.assign(process.env, speed === 1 ? rate : changedDefaults('the worker', rate))
  try {
    await measure(azure)
    const requests = azure.arm.log.all()
    figure('azure', `${part}_requests`, requests.at(-1)?.number ?? 0, 'requests')
    figure('azure', `${part}_throttled`, requests.filter(({ status }) => status === 429).length, 'requests')
  } finally {
    await azure.close({ deleteNodes: true })
  }
}

function specOf(
  { arm, access }: ArmCluster,
  provider: 'azure-vm' | 'azure-vmss',
  limit: { readonly maxSurge: number } | { readonly maxUnavailable: number },
): Promise<RolloutRequest> {
  const offering = arm.nodes.state.offerings[1]?.name ?? ''
  return bed.specOf({ machines: { provider, ...access }, pools: { worker: { offering, ...limit } } })
}

function option(name: string): number | undefined {
  const given = process.argv.find((one) => one.startsWith(`--${name}=`))?.split('=')[1]
  if (given === undefined) return undefined
  if (/^[1-9]\d*$/.test(given)) return Number(given)
  throw new Error(`${given} is not a valid value of --${name}; write a whole number, 1 or more`)
}
