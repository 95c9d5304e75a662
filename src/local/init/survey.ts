import { NoderollError } from '../../client/noderoll-error.ts'
import { hasEtcdMember, withEtcdMembers } from '../../core/cluster/etcd-members.ts'
import type { Machine } from '../../core/model/machine.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import type { ClusterRecord } from '../../core/model/record.ts'
import type { KubernetesAccess } from '../../core/model/spec.ts'
import { ACCEPT_DOWNTIME } from '../../core/safety/api-downtime.ts'
import { options } from '../../core/text/command-options.ts'
import type { Cluster, ControlPlanePod } from '../../ports/cluster.ts'
import type { Deadline } from '../../ports/deadline.ts'
import { PortError } from '../../ports/errors.ts'
import { loadKubeConfig } from '../../providers/kubernetes/kubeconfig/kubeconfig.ts'
import type { Recognized } from '../../providers/provider.ts'
import { asSshHosts } from '../../providers/ssh/recognize.ts'
import { MACHINES } from '../../providers/table.ts'
import { chosenDriver, type DriverOptions } from './chosen-driver.ts'
import { nameForCluster } from './cluster-name.ts'
import { loginQuestions, openQuestions, otherEndpoints } from './control-nodes.ts'
import { type EtcdSection, guessEtcdSection } from './etcd-section.ts'
import { findPlatform, type Platform } from './find-platform.ts'
import { withReachableAddresses } from './reachable-addresses.ts'
import { readCluster } from './read-cluster.ts'
import { type SurveyedPool, surveyPools } from './survey-pools.ts'

const ONE_CONTROL_NODE = `rollouts skip the only control-plane node; to include it, ${ACCEPT_DOWNTIME}`
/** A cluster as it is today. */
export interface Survey {
  readonly cluster: string
  readonly kubernetes: {
    readonly context: string
    readonly kubeconfig?: string
    readonly endpoints?: readonly string[]
  }
  readonly machines: Recognized
  readonly pools: readonly SurveyedPool[]
  /** Missing for hosts, which need no such section. */
  readonly etcd?: EtcdSection
  readonly hasEtcdOnWorkers?: boolean
  /** True if the API is down while a control node restarts. */
  readonly hasOneControlNode: boolean
  /** True if the provider did not list the machines. */
  readonly lacksSettings: boolean
  readonly warnings: readonly string[]
  /** Missing for hosts, because `init` does not log in to them. */
  readonly found?: {
    readonly record: ClusterRecord
    readonly nodes: readonly NodeRecord[]
    readonly machines: readonly Machine[]
  }
}

export interface SurveyOptions extends DriverOptions {
  readonly context?: string | undefined
  readonly kubeconfig?: string | undefined
  readonly ssh?: boolean | undefined
}

/** Reads the nodes, noderoll's record and the machines. Changes nothing. */
export function surveyCluster({ context, kubeconfig, ssh, ...driver }: SurveyOptions): Promise<Survey> {
  const chosen = chosenDriver(driver)
  const access: KubernetesAccess = {
    kind: 'kubeconfig',
    path: kubeconfig ?? null,
    context: context ?? null,
    endpoints: [],
    namespace: 'kube-system',
  }
  return readCluster(access, async ({ cluster, records }, signal) => {
    const config = loadKubeConfig(access)
    const { currentContext } = config
    const [nodes, { value: record }] = await Promise.all([cluster.nodes(signal), records.read(signal)])
    if (nodes.length === 0) {
      throw new NoderollError('refused', `the context ${currentContext} has no nodes; choose another with --context`)
    }
    const { cloud, whySsh }: Platform =
      ssh || chosen ? { cloud: chosen } : await findPlatform(nodes, process.env, signal)
    // The uid of a node is as unique, but changes when the node is replaced.
    const identity = (): Promise<string> => cluster.identity(signal).catch(() => nodes[0]?.uid ?? '')
    const named = {
      cluster:
        record.cluster ?? (await nameForCluster({ context: currentContext, atProvider: cloud?.clusterName, identity })),
      kubernetes: { context: currentContext, ...(kubeconfig === undefined ? {} : { kubeconfig }) },
      hasOneControlNode: nodes.filter(({ controlPlane }) => controlPlane).length === 1,
    }
    const server = config.getCurrentCluster()?.server ?? ''
    const reachable = await withReachableAddresses(nodes, server)
    if (cloud === null) {
      const machines = asSshHosts(reachable, await etcdServers(cluster, signal))
      const all = [...(whySsh ? [whySsh] : []), ...(named.hasOneControlNode ? [ONE_CONTROL_NODE] : [])]
      return { ...named, machines, pools: [], lacksSettings: false, warnings: all }
    }

    const { machines, failure } = await listMachines(cloud, cluster, signal)
    const staticPods = await visibleStaticPods(cluster, signal)
    const known = withEtcdMembers(reachable, staticPods)
    const { pools, workers, warnings } = surveyPools(record, known, machines)
    const etcd = guessEtcdSection(known, staticPods, nodes)
    const hasOnlyControl = !pools.some(({ type }) => type === 'worker')
    const members = workers.filter(hasEtcdMember)
    const questions = hasOnlyControl ? await openQuestions(etcd, known, cluster, signal) : loginQuestions(members)
    const endpoints = hasOnlyControl ? await otherEndpoints(etcd, server, cluster, signal) : []
    return {
      ...named,
      kubernetes: { ...named.kubernetes, ...(endpoints.length > 0 && { endpoints }) },
      machines: cloud,
      pools,
      etcd,
      hasEtcdOnWorkers: members.length > 0,
      lacksSettings: failure !== null,
      warnings: [...(failure === null ? warnings : [failure]), ...questions],
      found: { record, nodes, machines },
    }
  })
}

/** A spec for worker nodes does not need these pods. Without them, `init` asks the user for what they show. */
async function visibleStaticPods(cluster: Cluster, signal: Deadline): Promise<readonly ControlPlanePod[]> {
  try {
    return await cluster.controlPlanePods(signal)
  } catch (error) {
    if (error instanceof PortError) return []
    throw error
  }
}

/** Returns the URLs at which the API servers reach an etcd that does not run in static pods. */
async function etcdServers(cluster: Cluster, signal: Deadline): Promise<string[]> {
  const pods = await cluster.controlPlanePods(signal)
  if (pods.some(({ component }) => component === 'etcd')) return []
  return pods.flatMap((pod) => options(pod, 'etcd-servers')).flatMap((list) => list.split(','))
}

async function listMachines(
  cloud: Recognized,
  cluster: Cluster,
  signal: Deadline,
): Promise<{ readonly machines: readonly Machine[]; readonly failure: string | null }> {
  try {
    const open = await MACHINES[cloud.provider]?.load()
    const provider = open?.(cloud, cluster)
    const listing = await provider?.list(signal).finally(() => provider.close?.())
    return { machines: listing?.machines ?? [], failure: null }
  } catch (error) {
    if (!(error instanceof PortError)) throw error
    return { machines: [], failure: `the spec lacks today's settings: ${error.message}` }
  }
}
