import { expect, it } from 'vitest'
import { ensurePostgresImage, POSTGRES_IMAGE } from '../../scripts/programs/postgres-images.mjs'
import type { Cluster } from '../support/cluster/cluster.ts'
import {
  addSharedVolume,
  openDatabaseBed,
  SHARED_FOLDER,
  sayWrites,
  VOLUME_SIZE,
} from '../support/cluster/database-bed.ts'
import { startWriting } from '../support/cluster/database-client.ts'
import { MEMORY_MIB } from '../support/cluster/host-cloud.ts'
import type { Workload } from '../support/cluster/workloads.ts'

const PORT = 5432
/** Each server is process 1 of its container, so it takes the lock file of another server for an old one of its own. */
const SERVER = `export PGDATA=/data/postgres
[ -d $PGDATA ] || { initdb --auth=trust; echo 'host all all all trust' >>$PGDATA/pg_hba.conf; }
exec postgres -h '*' -k '' -c log_line_prefix="%m $HOSTNAME " 2>>/data/log`

const ACCESS_MODES = { many: 'ReadWriteMany', once: 'ReadWriteOnce' }
const NAMES = Object.keys(ACCESS_MODES)

/** As in many tutorials, the Deployment has one replica and the default strategy. It needs 10 s to stop. */
function database(name: string): Workload {
  const container = {
    image: POSTGRES_IMAGE,
    args: ['sh', '-ec', SERVER],
    readinessProbe: { exec: { command: ['pg_isready', '--host=127.0.0.1'] }, periodSeconds: 2, timeoutSeconds: 5 },
    lifecycle: { preStop: { exec: { command: ['sh', '-c', 'sleep 10; echo preStop has ended >>/data/log'] } } },
  }
  return { name, replicas: 1, startSeconds: 0, claim: name, container }
}

async function deployDatabases(cluster: Cluster): Promise<void> {
  await cluster.importImage(await ensurePostgresImage())
  for (const [name, mode] of Object.entries(ACCESS_MODES)) {
    await addSharedVolume(cluster, name, mode)
    await cluster.api.ok('POST', '/api/v1/namespaces/default/persistentvolumeclaims', {
      metadata: { name },
      spec: { accessModes: [mode], resources: { requests: VOLUME_SIZE } },
    })
  }
  await cluster.deploy(NAMES.map(database))
  for (const name of NAMES)
    await cluster.api.ok('PATCH', `/api/v1/namespaces/default/services/${name}`, { spec: { ports: [{ port: PORT }] } })
}

/** A server can go on with damaged files. Only its next start shows the damage. */
async function restartDatabases(cluster: Cluster): Promise<void> {
  await cluster.kubectl('scale', 'deployment', ...NAMES, '--replicas=0')
  await cluster.kubectl('wait', 'pods', `--selector=app in (${NAMES})`, '--for=delete', '--timeout=2m')
  await cluster.kubectl('scale', 'deployment', ...NAMES, '--replicas=1')
  await cluster.untilWorkloadsRun()
}

it('keeps each confirmed row of a PostgreSQL that stops slowly, with both access modes and the spec from init', async () => {
  const { cluster, noderoll, specOfResize } = await openDatabaseBed(['w-1', 'w-2'])
  await deployDatabases(cluster)
  const spec = await specOfResize()
  const plan = await noderoll.run(['plan'], spec)
  const clients = await Promise.all(NAMES.map((name) => startWriting(cluster, { name, kind: 'postgres' })))

  const { code, output } = await noderoll.roll(spec)

  console.log([plan.output, output].join('\n'))
  for (const name of NAMES) {
    const events = 'starting Post|preStop|system is shut down|was interrupted|PANIC'
    const log = await cluster.client.run(`grep -oE '${events}' ${SHARED_FOLDER}/${name}/log`)
    expect(log.trim(), name).toMatch(/^(starting Post\npreStop\nsystem is shut down\n)+starting Post$/)
  }
  expect(code).toBe(0)
  expect(await cluster.memoryMiB()).toEqual([MEMORY_MIB.large, MEMORY_MIB.large])
  expect(await cluster.api.list('/api/v1/pods?fieldSelector=status.phase=Failed')).toEqual([])
  await restartDatabases(cluster)
  const seen = await Promise.all(clients.map((stopWriting) => stopWriting()))
  console.log(seen.map(sayWrites).join('\n'))
  expect(seen.map(({ lost }) => lost)).toEqual([0, 0])
  expect(plan.stdout).toMatch(/down .*default\/many, default\/once/)
  expect(plan.stdout).not.toContain('two pods')
})
