// A single PostgreSQL with a volume needs a file of its host, which the reboot removes.

import { ensurePostgresImage, POSTGRES_IMAGE } from '../../scripts/programs/postgres-images.mjs'
import type { SimulatedHost } from '../../simulation/hosts/simulated-hosts.ts'
import { isReady } from '../../test/support/cluster/cluster.ts'
import { addSharedVolume, SHARED_FOLDER, VOLUME_SIZE } from '../../test/support/cluster/database-bed.ts'
import { installClient, startWriting } from '../../test/support/cluster/database-client.ts'
import type { RealCluster } from '../../test/support/cluster/real-cluster.ts'
import type { Workload } from '../../test/support/cluster/workloads.ts'
import type { Rescue } from './scenario.ts'

const NAME = 'orders'
const PORT = 5432
const HOST_FOLDER = '/var/lib/orders'
const SERVER = `[ -f /host/key ] || { echo crash >>/data/crashes; exit 3; }
export PGDATA=/data/postgres
[ -d $PGDATA ] || { initdb --auth=trust; echo 'host all all all trust' >>$PGDATA/pg_hba.conf; }
exec postgres -h '*' -k ''`

export const DATABASE: Workload = {
  name: NAME,
  replicas: 1,
  startSeconds: 0,
  container: {
    image: POSTGRES_IMAGE,
    args: ['sh', '-ec', SERVER],
    readinessProbe: { exec: { command: ['pg_isready', '--host=127.0.0.1'] }, periodSeconds: 2, timeoutSeconds: 5 },
    volumeMounts: ['data', 'host'].map((name) => ({ name, mountPath: `/${name}` })),
  },
  pod: {
    volumes: [
      { name: 'data', persistentVolumeClaim: { claimName: NAME } },
      { name: 'host', hostPath: { path: HOST_FOLDER } },
    ],
  },
}

export async function prepareDatabase(cluster: RealCluster): Promise<void> {
  for (const host of cluster.nodes) await host.run(`install -D -m 644 /dev/null ${HOST_FOLDER}/key`)
  await Promise.all([cluster.importImage(await ensurePostgresImage()), installClient(cluster)])
  await addSharedVolume(cluster, NAME, 'ReadWriteOnce')
  await cluster.api.ok('POST', '/api/v1/namespaces/default/persistentvolumeclaims', {
    metadata: { name: NAME },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: VOLUME_SIZE } },
  })
}

export function loseKeyInBoot(host: SimulatedHost): Promise<void> {
  return host.write(
    '/etc/systemd/system/routes.service.d/key.conf',
    `[Service]\nExecStart=/bin/rm -f ${HOST_FOLDER}/key\n`,
  )
}

/** Writes rows until the returned function reads them back. */
export async function writeRows(cluster: RealCluster): Promise<() => Promise<Rescue>> {
  await cluster.api.ok('PATCH', `/api/v1/namespaces/default/services/${NAME}`, { spec: { ports: [{ port: PORT }] } })
  const stopWriting = await startWriting(cluster, { name: NAME, kind: 'postgres' })
  return async () => {
    const crashes = Number(await cluster.client.run(`cat ${SHARED_FOLDER}/${NAME}/crashes 2>/dev/null | wc -l`))
    const runs = (await cluster.podsOf(DATABASE)).some(isReady)
    return { crashes, writes: runs ? await stopWriting() : null }
  }
}
