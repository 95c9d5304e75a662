import { onTestFinished } from 'vitest'
import { UPGRADE } from '../../../scripts/programs/cluster-programs.mjs'
import { DATABASE_UID } from '../../../scripts/programs/database-image.mjs'
import type { Cluster } from './cluster.ts'
import { installClient, type Seen } from './database-client.ts'
import { HostDriver } from './host-driver.ts'
import { allowStartFirst, Installation, type Spec } from './installation.ts'
import { NODES, RealCluster } from './real-cluster.ts'

/** All hosts have this folder (simulation/hosts/host.sh). */
export const SHARED_FOLDER = '/srv/shared'
export const VOLUME_SIZE = { storage: '1Gi' } as const

interface DatabaseBed {
  readonly cluster: RealCluster
  readonly noderoll: Installation
  /** Returns the spec that `noderoll init` writes, with only the size edited. */
  specOfResize(): Promise<Spec>
}

/** Starts a real cluster with noderoll and a client for databases, but no workloads, for one test. */
export async function openDatabaseBed(nodes: readonly string[] = NODES): Promise<DatabaseBed> {
  const cluster = await RealCluster.start(UPGRADE, nodes)
  onTestFinished(async ({ task }) => {
    if (task.result?.state === 'fail') console.log(await describePods(cluster))
    await cluster.close()
  })
  const driver = await HostDriver.start(cluster.cloud, cluster.hosts.folder)
  onTestFinished(() => driver.close())
  const noderoll = await Installation.start(cluster, {}, { programs: [driver.program] })
  onTestFinished(() => noderoll.close())
  await Promise.all([allowStartFirst(cluster), installClient(cluster)])
  const specOfResize = async (): Promise<Spec> => {
    const spec = await noderoll.init(['--program', driver.program])
    return { ...spec, pools: { worker: { ...spec.pools?.worker, offering: 'large' } } }
  }
  return { cluster, noderoll, specOfResize }
}

/** Reserves a volume that each node can mount, for the claim with this name. */
export async function addSharedVolume({ api, client }: Cluster, name: string, accessMode: string): Promise<void> {
  const path = `${SHARED_FOLDER}/${name}`
  await client.run(`install -d -o ${DATABASE_UID} ${path}`)
  const claimRef = { namespace: 'default', name }
  // Without an affinity, noderoll must assume that each node has its own folder.
  const allNodes = { matchExpressions: [{ key: 'kubernetes.io/os', operator: 'Exists' }] }
  const nodeAffinity = { required: { nodeSelectorTerms: [allNodes] } }
  const spec = { accessModes: [accessMode], capacity: VOLUME_SIZE, claimRef, hostPath: { path }, nodeAffinity }
  await api.ok('POST', '/api/v1/persistentvolumes', { metadata: { name }, spec })
}

export function sayWrites({ database, lost, acknowledged, outagesInSeconds }: Seen): string {
  const outages = outagesInSeconds.map((seconds) => `${seconds.toFixed(1)} s`).join(', ')
  return `${database.name} lost ${lost} of ${acknowledged} acknowledged writes; outages: ${outages || 'none'}`
}

async function describePods(cluster: Cluster): Promise<string> {
  const objects = cluster.kubectl('get', 'nodes,pods', '--all-namespaces', '--output=wide')
  const logs = cluster.nodes.map((host) => host.run('tail -n 5 /var/log/pods/*/*/*.log | cut -c 1-600'))
  return (await Promise.all([objects, ...logs, cluster.logs()].map((text) => text.catch(String)))).join('\n')
}
