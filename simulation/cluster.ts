import { SimulatedCloud, type SimulatedCloudOptions } from './cloud/cloud.ts'
import type { SimulatedMachine } from './cloud/cloud-state.ts'
import type { NewMachine } from './cloud/new-machine.ts'
import type { KubeApiAccess } from './kube-api.ts'
import { SimulatedKubelets, type SimulatedKubeletsOptions } from './kubelets/kubelets.ts'

export interface SimulatedClusterOptions extends SimulatedCloudOptions {
  readonly kubernetes: KubeApiAccess
  readonly cluster: string
  readonly control?: number
  readonly workers?: number
  /** Number of external etcd machines. With 0 (the default), etcd runs on the control-plane machines. */
  readonly etcd?: number
  /** True if each etcd machine has a Node with only the role label `etcd`, as in some RKE2 and k3s clusters. */
  readonly etcdNodes?: boolean
  /** Initial settings of every machine. */
  readonly machine?: Pick<NewMachine, 'offering' | 'rootDiskGiB' | 'rootDiskFixed' | 'affinityGroups'>
  /**
   * Converts the host name of a machine into the name that the cloud uses. Default: the host name. Etcd machines
   * without a Node always use their host name.
   */
  readonly displayName?: (name: string) => string
  readonly kubelets?: Partial<Omit<SimulatedKubeletsOptions, 'kubernetes' | 'cloud' | 'cluster'>>
  /** A running cloud to use instead of a new one. The caller must close this cloud. */
  readonly cloud?: SimulatedCloud
  readonly readyTimeoutMs?: number
}

export interface SimulatedCluster {
  readonly name: string
  readonly cloud: SimulatedCloud
  readonly kubelets: SimulatedKubelets
  /** All machines in this order: control plane, workers, external etcd. */
  readonly machines: readonly SimulatedMachine[]
  /** Options for the `simulated` providers in a rollout spec. */
  readonly access: { readonly url: string; readonly cluster: string }
  close(options?: { readonly deleteNodes?: boolean }): Promise<void>
}

const CONTROL_PLANE_ROLE = 'node-role.kubernetes.io/control-plane'
const ETCD_ROLE = 'node-role.kubernetes.io/etcd'

/**
 * Starts a simulated cloud, its machines and their kubelets for an existing Kubernetes API. Resolves when all Nodes are
 * Ready.
 */
export async function startSimulatedCluster(options: SimulatedClusterOptions): Promise<SimulatedCluster> {
  const { cluster, control = 1, workers = 3, etcd = 0 } = options
  const cloud = options.cloud ?? new SimulatedCloud(options)
  if (options.cloud === undefined) await cloud.start()
  const machines = [
    ...names('c', control).map((name) => cloud.addMachine(controlMachine(name, options))),
    ...names('w', workers).map((name) =>
      cloud.addMachine({ ...options.machine, ...called(name, options), cluster, name, type: 'worker' }),
    ),
    ...names('e', etcd).map((name) => cloud.addMachine(etcdMachine(name, options))),
  ]
  const kubelets = new SimulatedKubelets({
    ...options.kubelets,
    kubernetes: options.kubernetes,
    cloud,
    cluster,
  })
  kubelets.start()
  const close = async (how: { readonly deleteNodes?: boolean } = {}) => {
    await kubelets.close(how)
    if (options.cloud === undefined) await cloud.close()
  }
  try {
    await kubelets.untilReady(undefined, options.readyTimeoutMs)
  } catch (error) {
    await close()
    throw error
  }
  return { name: cluster, cloud, kubelets, machines, access: { url: cloud.url, cluster }, close }
}

function names(letter: string, count: number): string[] {
  return Array.from({ length: count }, (_, index) => `${letter}-${index + 1}`)
}

function called(name: string, { displayName }: SimulatedClusterOptions): Pick<NewMachine, 'displayName'> {
  return displayName === undefined ? {} : { displayName: displayName(name) }
}

function etcdMachine(name: string, options: SimulatedClusterOptions): NewMachine {
  const machine = { ...options.machine, cluster: options.cluster, name, type: 'etcd' } as const
  if (!options.etcdNodes) return machine
  return {
    ...machine,
    ...called(name, options),
    runsKubelet: true,
    nodeLabels: { [ETCD_ROLE]: 'true' },
    nodeTaints: [{ key: ETCD_ROLE, value: 'true', effect: 'NoExecute' }],
  }
}

function controlMachine(name: string, options: SimulatedClusterOptions): NewMachine {
  const { cluster, machine, etcd = 0 } = options
  return {
    ...machine,
    ...called(name, options),
    cluster,
    name,
    type: 'control',
    etcdMember: etcd === 0,
    nodeLabels: { [CONTROL_PLANE_ROLE]: '' },
    nodeTaints: [{ key: CONTROL_PLANE_ROLE, effect: 'NoSchedule' }],
  }
}
