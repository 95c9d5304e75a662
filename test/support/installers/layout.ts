import { onTestFinished } from 'vitest'
import { SimulatedCloud } from '../../../simulation/cloud/cloud.ts'
import type { SimulatedMachine } from '../../../simulation/cloud/cloud-state.ts'
import { startHetzner } from '../hetzner/hetzner-platform.ts'
import { followVms } from '../platforms/follow-vms.ts'
import type { NamedSize, TestPlatform, TestVm } from '../platforms/platform.ts'
import type { RolloutBed } from '../rollout/rollout-bed.ts'
import { SimulatedVCenter } from '../vsphere/simulated-vcenter.ts'

/** The nodes c-1, c-2, … and w-1, w-2, …. One with its own `providerId` gets no VM on the platform. */
export type Layout = Readonly<Record<string, Partial<SimulatedMachine>>>

export async function startOnHetzner(bed: RolloutBed, layout: Layout): Promise<TestPlatform> {
  const platform = await startHetzner()
  const { project } = platform.hetzner
  const sizes = project.types.map(({ name, cores, memory }) => ({ name, cpu: cores, memoryMiB: memory * 1024 }))
  await startLayout(bed, layout, platform, sizes, async (name, size) => ({
    providerId: `hcloud://${project.addServer(name, size.name).id}`,
  }))
  return platform
}

export async function startOnVsphere(bed: RolloutBed, layout: Layout): Promise<TestPlatform> {
  const vCenter = await SimulatedVCenter.start()
  const sizes = [vCenter.small, vCenter.large, { name: '8cpu-16gib', cpu: 8, memoryMiB: 16_384 }]
  await startLayout(bed, layout, vCenter, sizes, async (vm, { cpu, memoryMiB }) => {
    const { node } = await vCenter.addVm(vm)
    await vCenter.execute({ vm, set: { config: { hardware: { numCPU: cpu, memoryMB: memoryMiB } } } })
    return node
  })
  return vCenter
}

async function startLayout(
  bed: RolloutBed,
  layout: Layout,
  platform: TestPlatform,
  offerings: NamedSize[],
  addVm: (name: string, size: NamedSize) => Promise<TestVm['node']>,
): Promise<void> {
  const vms = new Map<string, TestVm['node']>()
  for (const [name, { offering, providerId }] of Object.entries(layout)) {
    const size = offerings.find((one) => one.name === offering) ?? platform.small
    if (providerId === undefined) vms.set(name, await addVm(name, size))
  }
  const cloud = new SimulatedCloud({ offerings })
  const addMachine = cloud.addMachine.bind(cloud)
  cloud.addMachine = (wanted) => Object.assign(addMachine(wanted), vms.get(wanted.name), layout[wanted.name])
  await cloud.start()
  onTestFinished(() => cloud.close())
  const count = (prefix: string): number => Object.keys(layout).filter((name) => name.startsWith(prefix)).length
  const machine = { offering: platform.small.name }
  const cluster = await bed.startCluster({ cloud, control: count('c-'), workers: count('w-'), machine })
  onTestFinished(followVms({ ...cluster, machines: cluster.machines.filter(({ name }) => vms.has(name)) }, platform))
}
