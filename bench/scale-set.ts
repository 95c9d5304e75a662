import { mkdtemp } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connectTo } from '../demo/machines.js'
import { type ArmCluster, startArmCluster } from '../simulation/arm/arm-cluster.js'
import type { ArmDelays } from '../simulation/arm/arm-settings.js'
import { AZURE_CACHE_MS } from '../simulation/kubelets/cloud-controller.js'
import type { BenchBed } from './bed.js'

export interface ScaleSetOptions {
  readonly workers: number
  readonly surge: number
  readonly delays: Partial<ArmDelays>
  /** Time until each new node is Ready, in seconds. The first value is for the node that is created first. */
  readonly bootSeconds: readonly number[]
  /** Runs when the old instances are Ready, for example to create pods. */
  readonly whenReady?: () => Promise<void>
}

/** Replaces all instances of a simulated Azure scale set. Returns the duration in seconds. */
export async function replaceAll(
  bed: BenchBed,
  { workers, surge, delays, bootSeconds, whenReady }: ScaleSetOptions,
  workflowId: string,
): Promise<number> {
  const machines = await startScaleSet(bed, workers, delays)
  const { arm, kubelets } = machines
  await whenReady?.()
  const scripted = new Set(namesIn(machines))
  arm.onRequest({ call: 'updateScaleSet' }, async () => {
    for (const name of namesIn(machines).filter((one) => !scripted.has(one))) {
      kubelets.script(name, { notReadyMs: 1000 * (bootSeconds[scripted.size - workers] ?? 0) })
      scripted.add(name)
    }
  })
  const [, larger = ''] = arm.nodes.state.offerings.map(({ name }) => name)
  const spec = await bed.specOf({ machines: { provider: 'azure-vmss', ...machines.access } })
  const pools = { worker: { offering: larger, maxSurge: surge } }
  const { seconds, result } = await bed.roll({ ...spec, pools }, workflowId)
  if (result.done.count !== workers) throw new Error(`${result.done.count} of ${workers} instances were replaced`)
  await machines.close({ deleteNodes: true })
  return seconds
}

async function startScaleSet(bed: BenchBed, capacity: number, delays: Partial<ArmDelays>): Promise<ArmCluster> {
  const machines = await startArmCluster({
    ...{ kubernetes: bed.kube.accessOf('admin'), cluster: 'bench', workers: 0, delays },
    kubelets: { nodeStaysMs: AZURE_CACHE_MS },
    prepare: (arm, resourceGroup) => {
      const size = arm.nodes.state.offerings[0]?.name ?? ''
      arm.addScaleSet({ name: 'w', resourceGroup, size, capacity, node: { cluster: 'bench' } })
    },
  })
  await connectTo(machines, await mkdtemp(join(tmpdir(), 'noderoll-bench-')))
  return machines
}

function namesIn({ arm }: ArmCluster): string[] {
  return arm.scaleSets.instances('w').map(({ computerName }) => computerName.toLowerCase())
}
