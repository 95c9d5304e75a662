import type { ArmCloud } from '../simulation/arm/arm-cloud.ts'
import { createDnsPods, createDnsService } from '../simulation/cluster-dns.ts'
import { KubeApi, type KubeApiAccess } from '../simulation/kube-api.ts'
import { createWorkloads } from '../simulation/workloads.ts'
import type { Access } from '../src/core/access/access.ts'
import type { RolloutRequest } from '../src/spec/schema.ts'
import { embeddedApi, realApi } from './api.ts'
import { isReady, PODS } from './applications.ts'
import { type DemoArguments, isForPractice } from './arguments.ts'
import { addBadApp, BAD_APP_SPEC } from './bad-app.ts'
import { Cleanup } from './cleanup.ts'
import { HOME_SIZE, startHomeWorkloads } from './home/workloads.ts'
import { sshHosts } from './hosts.ts'
import { azureMachines, cloudStackMachines, scaleSetMachines, simulatedMachines } from './machines.ts'
import { hostsToPatch } from './patch.ts'
import { onOldPool } from './pools.ts'
import type { Variables } from './variables.ts'

export const CLUSTER = 'demo'

const MACHINES = {
  simulated: simulatedMachines,
  'azure-vm': azureMachines,
  'azure-vmss': scaleSetMachines,
  cloudstack: cloudStackMachines,
  ssh: sshHosts,
}

/** A cluster with running workloads, ready for a rollout. */
export interface DemoWorld {
  readonly kubeconfigFile: string
  readonly kubernetes: KubeApiAccess
  /** The simulated Azure of a scale set. */
  readonly arm: ArmCloud | undefined
  /** The files and URLs that the worker must be allowed to use. */
  readonly access: Access
  readonly variables: Variables
  /** A change that the user can make in the spec of `noderoll init`. */
  readonly example: string
  readonly spec: RolloutRequest
  stop(): Promise<void>
}

export interface DemoSize extends Pick<DemoArguments, 'fail' | 'kubernetes' | 'provider' | 'workloads'> {
  readonly notice?: boolean
  readonly task?: DemoArguments['task']
  readonly job?: DemoArguments['job']
  readonly cluster: string
  readonly control: number
  readonly workers: number
}

/** Returns the clusters that these arguments ask for. */
export function sizesOf(asked: DemoArguments, workers: number): [DemoSize, ...DemoSize[]] {
  if (asked.workloads === 'home') return [{ ...asked, ...HOME_SIZE }]
  // The spec of `noderoll init` would ask control hosts for the members of etcd, and the demo's hosts run no real etcd.
  const control = asked.provider === 'ssh' && isForPractice(asked) ? 0 : 3
  const sized = (cluster: string): DemoSize => ({ ...asked, cluster, control, workers })
  return asked.twoClusters ? [sized('staging'), sized('prod')] : [sized(CLUSTER)]
}

/** Starts a Kubernetes API with machines, kubelets and workloads. */
export async function startDemoWorld(size: DemoSize): Promise<DemoWorld> {
  const cleanup = new Cleanup()
  try {
    return await startParts(size, cleanup)
  } catch (error) {
    await cleanup.run().catch(console.error)
    throw error
  }
}

async function startParts(size: DemoSize, cleanup: Cleanup): Promise<DemoWorld> {
  const { cluster, fail, kubernetes, provider } = size
  const folder = await cleanup.folder()
  const api = await (kubernetes === 'real' ? realApi() : embeddedApi(folder))
  cleanup.add(() => api.stop())
  const start = size.task === 'patch' ? hostsToPatch : MACHINES[provider]
  const machines = await start({ ...size, kubernetes: api.access, folder }, cleanup)
  const client = new KubeApi(api.access)
  cleanup.add(() => client.close())
  const isHome = size.workloads === 'home'
  await createDnsService(client)
  const startWorkloads = async (): Promise<void> => {
    await (isHome ? startHomeWorkloads(client, cleanup) : startShop(client, api.access))
    if (fail === 'app') await addBadApp(client)
  }
  await (size.job === 'move' ? onOldPool(client, startWorkloads) : startWorkloads())
  if (fail === 'drain') await blockDrains(client)
  return {
    kubeconfigFile: api.kubeconfigFile,
    kubernetes: api.access,
    arm: machines.arm,
    variables: machines.variables ?? {},
    example: machines.example,
    access: { kubeconfigs: [api.kubeconfigFile], urls: [machines.url], files: machines.files, tasks: machines.tasks },
    spec: {
      cluster,
      kubernetes: { kubeconfig: api.kubeconfigFile },
      ...machines.spec,
      rollout: true,
      // A pod that starts first would satisfy the budget that must block the drain.
      drain: fail === 'drain' ? { timeout: '15s', startFirst: [] } : { timeout: '2m' },
      // With the default, noderoll would try to start the broken machine for over seven minutes.
      ...(fail === 'start' && { machineTimeout: '40s' }),
      verify: { settle: '1s', ...(fail === 'network' && { timeout: '20s' }) },
      workloads: { timeout: '1m' },
      ...(fail === 'app' && BAD_APP_SPEC),
      // As with the spec of `noderoll init`: one worker node at a time, and the usual limit for a drain.
      ...(isHome && {
        pools: { worker: { offering: machines.spec.pools?.worker?.offering } },
        drain: {},
        acceptDataLoss: { workloads: ['monitoring/grafana', 'monitoring/prometheus'] },
      }),
    },
    stop: () => cleanup.run(),
  }
}

/** The budget of shop/web also counts a pod that gets no node. noderoll would refuse one that can never allow a drain. */
async function blockDrains(api: KubeApi): Promise<void> {
  const minAvailable = (await api.list(PODS)).filter(({ metadata }) => metadata.labels?.app === 'web').length
  await api.ok('POST', PODS, {
    metadata: { name: 'web-canary', labels: { app: 'web-canary' } },
    spec: { nodeSelector: { pool: 'canary' }, containers: [{ name: 'web', image: 'web' }] },
  })
  const matchExpressions = [{ key: 'app', operator: 'In', values: ['web', 'web-canary'] }]
  const spec = { maxUnavailable: null, minAvailable, selector: { matchLabels: null, matchExpressions } }
  await api.ok('PATCH', '/apis/policy/v1/namespaces/shop/poddisruptionbudgets/web', { spec })
}

/** Waits until all pods are ready. Otherwise, disruption budgets would block the first evictions of the demo. */
async function startShop(api: KubeApi, kubernetes: KubeApiAccess): Promise<void> {
  await createDnsPods(api)
  await createWorkloads({ kubernetes, gracePeriodSeconds: 1, memoryMiB: 128 })
  const deadline = performance.now() + 60_000
  for (;;) {
    const pods = await api.list(PODS)
    if (pods.length > 0 && pods.every(isReady)) return
    if (performance.now() > deadline) throw new Error('the workloads of the demo did not become ready in 60 s')
    await new Promise((resolve) => setTimeout(resolve, 200))
  }
}
