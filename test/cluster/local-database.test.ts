import { expect, it } from 'vitest'
import { isReady } from '../support/cluster/cluster.ts'
import { ClusterBed } from '../support/cluster/cluster-bed.ts'
import { allowStartFirst } from '../support/cluster/installation.ts'
import type { Workload } from '../support/cluster/workloads.ts'
import { onlyWhere } from '../support/rollout/local-volumes.ts'
import { controller, withVolume } from '../support/rollout/tied-pods.ts'

const DB: Workload = { name: 'db', replicas: 1, startSeconds: 0, claim: 'data' }
const SHOP: Workload = { name: 'shop', replicas: 1, startSeconds: 10 }
/** The database needs 5 s to shut down. The rest is for a busy computer. */
const UNTIL_REBOOT_SECONDS = 45

interface Moment {
  readonly atMs: number
  readonly isUp: boolean
  readonly boots: number
  readonly shopOn: readonly string[]
  readonly cordoned: readonly string[]
}

it('reboots an application with its local database, which is down only while its node is changed', async () => {
  const bed = await ClusterBed.open()
  const { cluster } = bed
  const [host, ...others] = cluster.nodes
  if (host === undefined) throw new Error('the cluster has no node')
  await host.run('mkdir -p /var/lib/db')
  await withVolume(cluster.api, 'data', {
    local: { path: '/var/lib/db' },
    ...onlyWhere('kubernetes.io/hostname', host.name),
  })
  await cluster.deploy([DB])
  const needs = cluster.addressOf(await cluster.api.ok('GET', '/api/v1/namespaces/default/services/db'))
  await cluster.kubectl('cordon', ...others.map(({ name }) => name))
  await cluster.deploy([{ ...SHOP, needs }])
  await cluster.kubectl('uncordon', ...others.map(({ name }) => name))
  await cluster.untilNodesAcceptPods()
  await allowStartFirst(cluster)
  const oneMore = cluster.nodes.map(({ boots }) => boots + 1)
  const readyOn = async (workload: Workload): Promise<string[]> =>
    (await cluster.podsOf(workload))
      .filter((pod) => isReady(pod) && !pod.metadata.deletionTimestamp)
      .map(({ spec }) => spec.nodeName)
  const moments: Moment[] = []
  const stop = controller(async () => {
    const cordoned = (await cluster.nodeObjects())
      .filter(({ spec }) => spec.unschedulable)
      .map(({ metadata }) => metadata.name)
    const isUp = (await readyOn(DB)).length > 0
    moments.push({ atMs: Date.now(), isUp, boots: host.boots, shopOn: await readyOn(SHOP), cordoned })
  })

  await bed.expectToComplete({ ...(await bed.noderoll.init()), reboot: true })

  await stop()
  const down = moments.filter(({ isUp }) => !isUp)
  const secondsUntil = (moment: Moment | undefined): number => (Number(moment?.atMs) - Number(down[0]?.atMs)) / 1000
  const untilReboot = secondsUntil(down.find(({ boots }) => boots === host.boots))
  console.log(`the database was down for ${secondsUntil(down.at(-1))} s; its host booted after ${untilReboot} s`)
  expect(cluster.nodes.map(({ boots }) => boots)).toEqual(oneMore)
  expect(down[0]?.shopOn).toEqual([expect.not.stringMatching(host.name)])
  expect([...new Set(down.flatMap(({ cordoned }) => cordoned))]).toEqual([host.name])
  expect(untilReboot).toBeLessThan(UNTIL_REBOOT_SECONDS)
})
