import { addDns } from '../../test/support/cluster/cluster-dns.ts'
import { addOverlay, blockOverlay } from '../../test/support/cluster/overlay.ts'
import type { RealCluster } from '../../test/support/cluster/real-cluster.ts'
import { AGENT, PORT, type Workload } from '../../test/support/cluster/workloads.ts'
import { DATABASE, loseKeyInBoot, prepareDatabase, writeRows } from './broken-database.ts'
import {
  addFirewall,
  dropForwardedPackets,
  giveKubeletUnknownFlag,
  misplaceCniPlugins,
  muteHostService,
  startHostService,
} from './host-faults.ts'
import { type BadChange, DEFAULT_LIMIT_SECONDS, LIMIT_SECONDS, NODES, WEB } from './scenario.ts'

/** noderoll observes a Ready pod for a twentieth of the limit. The kubelet must report the crash within that time. */
const CRASH_LIMIT_SECONDS = 100

const QUEUE: Workload = { name: 'queue', replicas: 1, startSeconds: 0, withoutHostService: 'crashes' }
/** With one bad machine, its crashes look like an accident: its twins run on a changed node, and `web` runs beside it. */
const CONSUMER: Workload = { ...QUEUE, name: 'consumer', replicas: 4 }
/** It is not critical, so only the checks of workloads can find its crashes. */
const LOG_AGENT: Workload = { ...AGENT, withoutHostService: 'crashes', pod: { priorityClassName: undefined } }
/** It may run on two nodes. So the drain of the second moves all its pods to a changed one. */
const CART: Workload = {
  ...CONSUMER,
  name: 'cart',
  minAvailable: 3,
  crashSeconds: 10,
  pod: { nodeSelector: { app: 'cart' } },
}
const DB: Workload = { name: 'db', replicas: 1, startSeconds: 0, withoutHostService: 'fails' }

const BAD = { kind: 'bad', limitSeconds: LIMIT_SECONDS } as const
const BAD_FOR_ALL_PODS = { ...BAD, victim: WEB, keepsAnswering: true, breaksEveryPod: true } as const

export const BAD_CHANGES: readonly BadChange[] = [
  { ...BAD, name: 'dead-kubelet', setUp: deployWeb, plantFault: giveKubeletUnknownFlag, victim: WEB },
  { ...BAD_FOR_ALL_PODS, name: 'stuck-pods', setUp: deployWeb, plantFault: misplaceCniPlugins },
  { ...BAD_FOR_ALL_PODS, name: 'blocked-overlay', setUp: deployWebOnOverlay, plantFault: blockOverlay },
  { ...BAD_FOR_ALL_PODS, name: 'forward-drop', setUp: deployWebOnOverlay, plantFault: dropForwardedPackets },
  {
    ...BAD,
    name: 'crashing-pods',
    limitSeconds: CRASH_LIMIT_SECONDS,
    setUp: deployQueue,
    plantFault: muteHostService,
    victim: QUEUE,
  },
  { ...BAD, name: 'dropped-traffic', setUp: deployShop, plantFault: addFirewall, victim: DB },
  {
    ...BAD,
    name: 'crashing-daemonset',
    limitSeconds: CRASH_LIMIT_SECONDS,
    setUp: deployLogAgent,
    plantFault: muteHostService,
    victim: LOG_AGENT,
  },
  { ...BAD, name: 'useless-service', setUp: deployShop, plantFault: muteHostService, victim: DB },
  {
    ...BAD,
    name: 'one-bad-machine',
    limitSeconds: CRASH_LIMIT_SECONDS,
    setUp: deployConsumers,
    plantFault: muteHostService,
    onlyOn: 'w-2',
    victim: CONSUMER,
  },
  {
    ...BAD,
    name: 'crash-after-ready',
    limitSeconds: DEFAULT_LIMIT_SECONDS,
    setUp: deployCart,
    plantFault: muteHostService,
    victim: CART,
    keepsAnswering: true,
  },
  {
    ...BAD,
    name: 'broken-database',
    limitSeconds: DEFAULT_LIMIT_SECONDS,
    setUp: deployDatabase,
    plantFault: loseKeyInBoot,
    victim: DATABASE,
    writeRows,
  },
]

async function deployWeb(cluster: RealCluster): Promise<Workload[]> {
  await cluster.deploy([WEB])
  return [WEB]
}

async function deployWebOnOverlay(cluster: RealCluster): Promise<Workload[]> {
  await addOverlay(cluster)
  await addDns(cluster)
  return deployWeb(cluster)
}

async function deployQueue(cluster: RealCluster): Promise<Workload[]> {
  await startHostService(cluster)
  await cluster.deploy([WEB])
  await deployOn(cluster, ['w-2'], QUEUE)
  return [WEB, QUEUE]
}

async function deployDatabase(cluster: RealCluster): Promise<Workload[]> {
  await prepareDatabase(cluster)
  await cluster.deploy([WEB])
  await deployOn(cluster, ['w-2'], DATABASE)
  return [WEB, DATABASE]
}

async function deployConsumers(cluster: RealCluster): Promise<Workload[]> {
  await startHostService(cluster)
  await cluster.deploy([WEB, CONSUMER])
  return [WEB, CONSUMER]
}

async function deployCart(cluster: RealCluster): Promise<Workload[]> {
  await startHostService(cluster)
  await cluster.kubectl('label', 'nodes', 'w-1', 'w-2', 'app=cart')
  await cluster.deploy([WEB, CART])
  return [WEB, CART]
}

async function deployLogAgent(cluster: RealCluster): Promise<Workload[]> {
  await startHostService(cluster)
  await cluster.deploy([WEB, LOG_AGENT])
  return [WEB, LOG_AGENT]
}

/** The database moves early. Its clients run on the last nodes, so they fail before any tool evicts them. */
async function deployShop(cluster: RealCluster): Promise<Workload[]> {
  await startHostService(cluster)
  await cluster.deploy([WEB])
  await deployOn(cluster, ['w-2'], DB)
  const needs = cluster.addressOf(await cluster.serviceOf(DB))
  const readinessProbe = { httpGet: { host: needs, port: PORT }, periodSeconds: 1, timeoutSeconds: 1 }
  const shop: Workload = { name: 'shop', replicas: 2, startSeconds: 0, needs, container: { readinessProbe } }
  await deployOn(cluster, ['w-3', 'w-4'], shop)
  return [WEB, DB, shop]
}

/** Unlike a node selector, a cordon lets the pods move later. */
async function deployOn(cluster: RealCluster, nodes: readonly string[], workload: Workload): Promise<void> {
  const others = NODES.filter((name) => !nodes.includes(name))
  await cluster.kubectl('cordon', ...others)
  await cluster.deploy([workload])
  await cluster.kubectl('uncordon', ...others)
  await cluster.untilNodesAcceptPods()
}
