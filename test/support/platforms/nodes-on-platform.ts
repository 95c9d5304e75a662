import { expect, onTestFinished } from 'vitest'
import { SimulatedCloud } from '../../../simulation/cloud/cloud.ts'
import { describeApiServer } from '../kubernetes/kubeadm-pods.ts'
import { StackedControlPlane } from '../kubernetes/stacked-control-plane.ts'
import { isCordoned } from '../rollout/batch-nodes.ts'
import { marksOf, RolloutBed } from '../rollout/rollout-bed.ts'
import { followVms } from './follow-vms.ts'
import type { NamedSize, PlatformVms, TestVm } from './platform.ts'

/** Starts a cluster whose nodes run on new VMs of the platform. The VM `spare` is not a node. */
export async function startNodesOn(
  platform: PlatformVms,
  bed: RolloutBed,
  { control = 0, workers = 0 },
): Promise<void> {
  const names = (letter: string, length: number) => Array.from({ length }, (_, at) => `${letter}-${at + 1}`)
  const vms = new Map<string, TestVm>()
  for (const name of [...names('c', control), ...names('w', workers), 'spare'])
    vms.set(name, await platform.addVm(name))

  const cloud = new SimulatedCloud({ offerings: [platform.small, platform.large] })
  const addMachine = cloud.addMachine.bind(cloud)
  // A kubelet registers its ids only once, so the machine needs them from its beginning.
  cloud.addMachine = (wanted) => Object.assign(addMachine(wanted), vms.get(wanted.name)?.node)
  await cloud.start()
  onTestFinished(() => cloud.close())
  const cluster = await bed.startCluster({ cloud, control, workers, machine: { offering: platform.small.name } })
  onTestFinished(followVms(cluster, platform))
}

/** Three control nodes in the layout of kubeadm, with real etcd members and API servers. They also take applications. */
export async function startControlNodesOn(platform: PlatformVms): Promise<RolloutBed> {
  const kube = await StackedControlPlane.start(3)
  onTestFinished(() => kube.stop())
  const bed = await RolloutBed.open({ controlPlane: kube, judgesItself: true })
  onTestFinished(() => bed.close())
  onTestFinished(() => bed.cluster?.close())
  await startNodesOn(platform, bed, { control: 3 })
  kube.liveOn(bed.cluster)
  for (const [at, url] of kube.access.urls.entries()) {
    const name = `c-${at + 1}`
    await describeApiServer(kube.api, name, url, `--etcd-servers=${kube.access.etcdUrls?.[at]}`)
    await kube.api.ok('PATCH', `/api/v1/nodes/${name}`, { spec: { taints: null } })
  }
  return bed
}

export async function startWorkerNodesOn(platform: PlatformVms, workers = 3): Promise<RolloutBed> {
  const bed = await RolloutBed.open({ judgesItself: true })
  onTestFinished(() => bed.clean().finally(() => bed.close()))
  await startNodesOn(platform, bed, { workers })
  return bed
}

/** Expects that each node takes pods and has this size, and that the spare VM is unchanged. */
export async function expectInService(platform: PlatformVms, bed: RolloutBed, size: NamedSize): Promise<void> {
  expect(await platform.states()).toEqual({
    ...Object.fromEntries(bed.cluster.machines.map(({ name }) => [name, `running ${size.name}`])),
    spare: `running ${platform.small.name}`,
  })
  for (const node of await bed.nodes()) {
    expect(node.status.capacity.cpu).toBe(`${size.cpu}`)
    expect(node.status.conditions).toContainEqual(expect.objectContaining({ type: 'Ready', status: 'True' }))
    expect([isCordoned(node), marksOf(node)]).toEqual([false, []])
  }
}
