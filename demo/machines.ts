import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { type ArmCluster, startArmCluster } from '../simulation/arm/arm-cluster.ts'
import { TERMINATE_NOTIFICATION } from '../simulation/arm/scheduled-events.ts'
import { SimulatedCloudStack } from '../simulation/cloudstack/cloudstack.ts'
import { type SimulatedCluster, startSimulatedCluster } from '../simulation/cluster.ts'
import { KubeApi, type KubeApiAccess } from '../simulation/kube-api.ts'
import { SIMULATED_LABELS } from '../src/providers/simulated/recognize.ts'
import type { RolloutRequest } from '../src/spec/schema.ts'
import type { DemoJob, Failure } from './arguments.ts'
import { crashAfterResize, crashOnNewPool } from './bad-app.ts'
import { CANARY_SPEC, failInSoak } from './bad-canary.ts'
import { cutOffAfterResize } from './bad-network.ts'
import type { Cleanup } from './cleanup.ts'
import type { Variables } from './variables.ts'

export interface DemoMachinesOptions {
  readonly kubernetes: KubeApiAccess
  readonly cluster: string
  readonly control: number
  readonly workers: number
  readonly fail: Failure | null
  readonly notice?: boolean
  readonly job?: DemoJob | null
  /** Folder for a temporary CA certificate. The folder is deleted at the end of the demo. */
  readonly folder: string
}

/** Running machines, and the parts of a rollout spec that refer to them. */
export interface DemoMachines {
  readonly spec: Pick<RolloutRequest, 'machines' | 'etcd' | 'pools' | 'task'>
  /** URL of the simulated cloud. The access settings of the worker must allow this URL. */
  readonly url: string
  /** The variables with which the provider reaches these machines. */
  readonly variables?: Variables
  /** A change that the user can make in the spec of `noderoll init`. */
  readonly example: string
  /** Folders that the worker must be allowed to read. */
  readonly files?: readonly string[]
  /** Tasks that the worker must be allowed to run. */
  readonly tasks?: readonly string[]
  readonly arm?: ArmCluster['arm']
}

const DELAYS = { stopMs: 800, changeMs: 200, startMs: 800, bootMs: 1_200 }

/** Starts machines in the simulated cloud. */
export async function simulatedMachines(options: DemoMachinesOptions, cleanup: Cleanup): Promise<DemoMachines> {
  const machines = await startSimulatedCluster({
    ...options,
    machine: { offering: 'small', rootDiskGiB: 50 },
    delays: DELAYS,
  })
  cleanup.add(() => machines.close())
  const { cloud } = machines
  await labelNodes(machines, options.kubernetes)
  if (options.fail === 'start') {
    const effect = { kind: 'operationFails', message: 'the host of the machine has a broken disk' } as const
    cloud.faults.add({ call: 'start', machine: 'w-2', count: null, effect })
  }
  if (options.fail === 'capacity') {
    cloud.faults.add({ call: 'start', offering: 'large', count: null, effect: { kind: 'capacity' } })
  }
  if (options.fail === 'network') cutOffAfterResize(machines)
  if (options.fail === 'app') (options.job === 'move' ? crashOnNewPool : crashAfterResize)(machines)
  if (options.fail === 'canary') cleanup.add(failInSoak(machines, options.kubernetes))
  return {
    url: machines.access.url,
    example: 'set offering: large',
    spec: {
      machines: { provider: 'simulated', ...machines.access },
      etcd: { provider: 'simulated', ...machines.access },
      pools: { worker: { offering: 'large', maxUnavailable: 2 } },
      ...(options.fail === 'canary' && CANARY_SPEC),
    },
  }
}

/** `noderoll init` finds the simulated cloud by these labels. */
async function labelNodes({ machines, access }: SimulatedCluster, kubernetes: KubeApiAccess): Promise<void> {
  const api = new KubeApi(kubernetes)
  const labels = { [SIMULATED_LABELS.port]: new URL(access.url).port, [SIMULATED_LABELS.cluster]: access.cluster }
  await Promise.all(machines.map(({ name }) => api.ok('PATCH', `/api/v1/nodes/${name}`, { metadata: { labels } })))
  api.close()
}

/** Starts a simulated Azure with VMs. */
export async function azureMachines(options: DemoMachinesOptions, cleanup: Cleanup): Promise<DemoMachines> {
  const machines = await startArmCluster({ ...options, delays: DELAYS })
  cleanup.add(() => machines.close())
  const [, medium = '', large = ''] = machines.arm.nodes.state.offerings.map((offering) => offering.name)
  return {
    url: machines.etcd.url,
    variables: await azureVariables(machines, options.folder),
    example: `set offering: ${medium}`,
    spec: {
      machines: { provider: 'azure-vm', ...machines.access },
      etcd: { provider: 'simulated', ...machines.etcd },
      pools: {
        control: { offering: medium },
        worker: { offering: large, rootDiskGiB: 128, maxUnavailable: 2 },
      },
    },
  }
}

/** Starts a simulated Azure. The workers are the instances of a scale set. */
export async function scaleSetMachines(options: DemoMachinesOptions, cleanup: Cleanup): Promise<DemoMachines> {
  const { cluster, workers } = options
  const machines = await startArmCluster({
    ...options,
    workers: 0,
    delays: { ...DELAYS, terminateMs: 900_000 },
    prepare: (arm, resourceGroup) => {
      const size = arm.nodes.state.offerings[0]?.name ?? ''
      const properties = options.notice ? TERMINATE_NOTIFICATION : {}
      arm.addScaleSet({ name: 'w', resourceGroup, size, capacity: workers, node: { cluster }, properties })
    },
  })
  cleanup.add(() => machines.close())
  const { arm } = machines
  const [, , large = ''] = arm.nodes.state.offerings.map((offering) => offering.name)
  return {
    url: machines.etcd.url,
    variables: await azureVariables(machines, options.folder),
    example: 'set imageVersion: 13.0.2',
    spec: {
      machines: { provider: 'azure-vmss', ...machines.access },
      pools: { worker: { offering: large, maxSurge: 2 } },
    },
    arm,
  }
}

/** Starts a simulated CloudStack with a cluster of its Kubernetes Service. */
export async function cloudStackMachines(options: DemoMachinesOptions, cleanup: Cleanup): Promise<DemoMachines> {
  const machines = await startSimulatedCluster({
    ...options,
    machine: { offering: 'small', rootDiskGiB: 50 },
    delays: DELAYS,
  })
  cleanup.add(() => machines.close())
  const cloudStack = new SimulatedCloudStack(machines.cloud, { scanMs: 500 })
  await cloudStack.start()
  cleanup.add(() => cloudStack.close())
  return {
    url: machines.access.url,
    variables: cloudStack.environment,
    example: 'set offering: large',
    spec: {
      machines: { provider: 'cloudstack', cluster: options.cluster },
      etcd: { provider: 'simulated', ...machines.access },
      pools: { control: { offering: 'medium' }, worker: { offering: 'large', rootDiskGiB: 80 } },
    },
  }
}

/** Sets environment variables, so that the real Azure SDK connects to the simulated Azure. */
export async function connectTo(cluster: ArmCluster, folder: string): Promise<void> {
  Object.assign(process.env, await azureVariables(cluster, folder))
}

async function azureVariables({ arm }: ArmCluster, folder: string): Promise<Variables> {
  const caFile = join(folder, 'azure-ca.pem')
  await writeFile(caFile, arm.ca)
  return {
    ...arm.identityEnvironment,
    AZURE_TOKEN_CREDENTIALS: 'ManagedIdentityCredential',
    NODEROLL_AZURE_ENDPOINT: arm.url,
    NODEROLL_AZURE_CA_FILE: caFile,
    // The simulated machines start much faster than real ones, so noderoll must read their state more often.
    NODEROLL_AZURE_REQUESTS_PER_SECOND: '10000',
  }
}
