import { DATABASE_UID, ensureDatabaseImage } from '../../scripts/programs/database-image.mjs'
import { type Cluster, isReady, PATIENTLY } from '../../test/support/cluster/cluster.ts'
import { waitUntil } from '../../test/support/wait.ts'
import { folderOf, objectsOf } from './objects.ts'
import { DATABASES, type Database } from './scenario.ts'
import { serverOf } from './servers.ts'

const PODS = '/api/v1/namespaces/default/pods'

export async function deployDatabases(cluster: Cluster, databases: readonly Database[] = DATABASES): Promise<void> {
  await cluster.importImage(await ensureDatabaseImage())
  for (const host of cluster.nodes) await host.run(`install -d -o ${DATABASE_UID} ${databases.map(folderOf).join(' ')}`)
  await cluster.kubectl(
    'create',
    'role',
    'patroni',
    '--verb=get,list,watch,create,patch,update',
    '--resource=pods,configmaps',
  )
  await cluster.kubectl('create', 'rolebinding', 'patroni', '--role=patroni', '--serviceaccount=default:default')
  await cluster.createObjects(databases.flatMap((database) => objectsOf(database, serverOf(database))))
  await Promise.all(databases.map((database) => addOtherInstances(cluster, database)))
  const broken = await brokenInstances(cluster, PATIENTLY.timeoutMs, databases)
  if (broken.length > 0) throw new Error(`these instances did not start: ${broken.join(', ')}`)
}

async function addOtherInstances(cluster: Cluster, { name, kind, nodes }: Database): Promise<void> {
  const hasPrimary = async (): Promise<boolean> =>
    (await cluster.api.ok('GET', `${PODS}/${name}-0`)).metadata.labels?.role === 'primary'
  if (kind === 'postgres') await waitUntil(hasPrimary, { for: `the primary of ${name}`, ...PATIENTLY })
  await cluster.kubectl('scale', `statefulset/${name}`, `--replicas=${nodes.length}`)
}

/** Returns the instances that do not work within this time. It asks each one, because a pod without a probe is always Ready. */
export async function brokenInstances(
  cluster: Cluster,
  timeoutMs: number,
  databases: readonly Database[] = DATABASES,
): Promise<string[]> {
  const instances = databases.flatMap((database) =>
    database.nodes.map((_, index) => ({ name: `${database.name}-${index}`, ...serverOf(database).readiness })),
  )
  const waits = instances.map(({ name, port, path }) => {
    const works = async (): Promise<string | false> => {
      const pod = await cluster.api.ok('GET', `${PODS}/${name}`)
      return (
        isReady(pod) &&
        cluster.client.run(`curl --fail --noproxy '*' --max-time 5 http://${pod.status.podIP}:${port}${path}`)
      )
    }
    return waitUntil(works, { for: name, everyMs: 1_000, timeoutMs })
  })
  const ends = await Promise.allSettled(waits)
  return instances.filter((_, index) => ends[index]?.status === 'rejected').map(({ name }) => name)
}

/** Returns the pods, and the end of each one's log. */
export async function describeDatabases(cluster: Cluster): Promise<string> {
  const pods = cluster.kubectl('get', 'pods', '--output=wide', '--label-columns=role')
  const logs = cluster.nodes.map((host) => host.run('tail -n 5 /var/log/pods/*/*/*.log | cut -c 1-300'))
  return (await Promise.all([pods, ...logs].map((text) => text.catch(String)))).join('\n')
}
