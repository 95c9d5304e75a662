import { expect, it } from 'vitest'
import { run } from '../../scripts/cache.mjs'
import { EXIT } from '../../src/cli/output/exit-codes.ts'
import { installOperator, OperatedDatabase } from '../support/cluster/cloudnative-pg.ts'
import type { Cluster } from '../support/cluster/cluster.ts'
import { openDatabaseBed, sayWrites } from '../support/cluster/database-bed.ts'
import { startWriting } from '../support/cluster/database-client.ts'
import { MEMORY_MIB } from '../support/cluster/host-cloud.ts'
import { NODES } from '../support/cluster/real-cluster.ts'

/**
 * The operator makes no switchover while a replica is on the primary's node. So a drain of w-1 that insists on the
 * highest number first never ends.
 */
async function deployDatabases(cluster: Cluster): Promise<OperatedDatabase[]> {
  const [trio, solo] = [new OperatedDatabase(cluster, 'trio'), new OperatedDatabase(cluster, 'solo')]
  await installOperator(cluster)
  await cluster.kubectl('cordon', 'w-2', 'w-3')
  // By default, an evicted primary waits 180 s for its client to disconnect.
  await Promise.all([trio.create(), solo.create({ smartShutdownTimeout: 5 })])
  await trio.addInstance()
  await cluster.kubectl('uncordon', 'w-2', 'w-3')
  await trio.addInstance()
  await trio.promote('trio-2')
  expect(await trio.instances()).toMatchObject([
    { name: 'trio-1', role: 'replica', node: 'w-1' },
    { name: 'trio-2', role: 'primary', node: 'w-1' },
    { name: 'trio-3', role: 'replica', node: expect.not.stringMatching('w-1') },
  ])
  return [trio, solo]
}

async function followRemedy(plan: string, { programs, hosts, kubeconfig }: Cluster): Promise<void> {
  // The printed kubeconfig has only the worker's rights, so the test uses its own.
  const command = `kubectl ${/kubectl .*?(patch .*?'.*?')/.exec(plan)?.[1]}`
  expect(command).toContain('/solo ')
  await run('/bin/sh', ['-c', command], { env: { PATH: programs.kubectl, HOME: hosts.folder, KUBECONFIG: kubeconfig } })
}

it("resizes the nodes of CloudNativePG without a lost write; only a single instance needs the plan's remedy", async () => {
  const { cluster, noderoll, specOfResize } = await openDatabaseBed()
  const databases = await deployDatabases(cluster)
  const spec = await specOfResize()

  const plan = await noderoll.run(['plan', '--strict'], spec)
  console.log(plan.output)
  const { predictedFailures } = JSON.parse((await noderoll.run(['plan', '--output=json'], spec)).stdout)
  expect(predictedFailures).toMatchObject([{ kind: 'budget', why: expect.stringContaining('solo') }])
  expect(plan.code).toBe(EXIT.predictedFailure)

  await followRemedy(plan.stdout, cluster)
  await cluster.kubectl('wait', 'pdb/solo-primary', '--for=delete', '--timeout=2m')
  const nextPlan = await noderoll.run(['plan', '--strict'], spec)
  console.log(nextPlan.output)
  expect(nextPlan.code).toBe(EXIT.done)

  const stops = await Promise.all(
    databases.map(({ service }) => startWriting(cluster, { name: service, kind: 'postgres' })),
  )
  const { code, output } = await noderoll.roll(spec)

  console.log(output)
  expect(code).toBe(EXIT.done)
  expect(await cluster.memoryMiB()).toEqual(NODES.map(() => MEMORY_MIB.large))
  expect(await Promise.all(databases.map((database) => database.isHealthy()))).toEqual([true, true])
  const seen = await Promise.all(stops.map((stop) => stop()))
  console.log(seen.map(sayWrites).join('\n'))
  // The node of the primaries goes last, so each client changes its server only once.
  expect(seen).toMatchObject(databases.map(() => ({ lost: 0, failovers: 1 })))
})
