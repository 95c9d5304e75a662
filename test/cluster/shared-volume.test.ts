import { expect, it } from 'vitest'
import { ensurePostgresImage, POSTGRES_IMAGE } from '../../scripts/programs/postgres-images.mjs'
import type { Cluster } from '../support/cluster/cluster.js'
import {
  addSharedVolume,
  openDatabaseBed,
  SHARED_FOLDER,
  sayWrites,
  VOLUME_SIZE,
} from '../support/cluster/database-bed.js'
import { startWriting } from '../support/cluster/database-client.js'
import { MEMORY_MIB } from '../support/cluster/host-cloud.js'
import type { Workload } from '../support/cluster/workloads.js'

const PORT = 5432
/** Each server is process 1 of its container, so it takes the lock file of another server for an old one of its own. */
const SERVER = `export PGDATA=/data/postgres
[ -d $PGDATA ] || { initdb --auth=trust; echo 'host all all all trust' >>$PGDATA/pg_hba.conf; }
exec postgres -h '*' -k '' -c log_line_prefix="%m $HOSTNAME " 2>>/data/log`

/** As in many tutorials, the Deployment has one replica and the default strategy. */
const DB: Workload = {
  name: 'db',
  replicas: 1,
  startSeconds: 0,
  claim: 'data',
  container: {
    image: POSTGRES_IMAGE,
    args: ['sh', '-ec', SERVER],
    readinessProbe: { exec: { command: ['pg_isready', '--host=127.0.0.1'] }, periodSeconds: 2, timeoutSeconds: 5 },
  },
}

async function deployDatabase(cluster: Cluster): Promise<void> {
  await cluster.importImage(await ensurePostgresImage())
  await addSharedVolume(cluster, 'data', 'ReadWriteMany')
  await cluster.api.ok('POST', '/api/v1/namespaces/default/persistentvolumeclaims', {
    metadata: { name: 'data' },
    spec: { accessModes: ['ReadWriteMany'], resources: { requests: VOLUME_SIZE } },
  })
  await cluster.deploy([DB])
  await cluster.api.ok('PATCH', '/api/v1/namespaces/default/services/db', { spec: { ports: [{ port: PORT }] } })
}

/** A server can go on with damaged files. Only its next start shows the damage. */
async function restartDatabase(cluster: Cluster): Promise<void> {
  await cluster.kubectl('scale', 'deployment/db', '--replicas=0')
  await cluster.kubectl('wait', 'pods', '--selector=app=db', '--for=delete', '--timeout=2m')
  await cluster.kubectl('scale', 'deployment/db', '--replicas=1')
  await cluster.untilWorkloadsRun()
}

it('keeps each confirmed row of a PostgreSQL on a shared folder, with the spec from init', async () => {
  const { cluster, noderoll, specOfResize } = await openDatabaseBed(['w-1', 'w-2'])
  await deployDatabase(cluster)
  const spec = await specOfResize()
  const plan = await noderoll.run(['plan'], spec)
  const stopWriting = await startWriting(cluster, { name: DB.name, kind: 'postgres' })

  const { code, output } = await noderoll.roll(spec)

  const log = await cluster.client.run(`grep -E 'starting Post|shut|database system|PANIC' ${SHARED_FOLDER}/data/log`)
  console.log([plan.output, output, log].join('\n'))
  expect(log, 'a server started before the previous one had ended').not.toContain('was interrupted')
  expect(code).toBe(0)
  expect(await cluster.memoryMiB()).toEqual([MEMORY_MIB.large, MEMORY_MIB.large])
  await restartDatabase(cluster)
  const seen = await stopWriting()
  console.log(sayWrites(seen))
  expect(seen.lost).toBe(0)
  expect(plan.stdout).toMatch(/default\/db.* will be down/)
})
