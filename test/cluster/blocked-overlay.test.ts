import { expect, it } from 'vitest'
import { ClusterBed } from '../support/cluster/cluster-bed.ts'
import { addDns } from '../support/cluster/cluster-dns.ts'
import { podsOnRebootedNodes } from '../support/cluster/exposed-pods.ts'
import type { Spec } from '../support/cluster/installation.ts'
import { addOverlay, blockOverlay, unblockOverlay } from '../support/cluster/overlay.ts'
import { underTraffic } from '../support/cluster/traffic.ts'
import { WEB } from '../support/cluster/workloads.ts'

it('keeps applications off a node whose firewall blocks the overlay, and finishes after the repair', async () => {
  const bed = await ClusterBed.open()
  const { cluster } = bed
  await addOverlay(cluster)
  const [written] = await Promise.all([bed.noderoll.init(), addDns(cluster)])
  const verify = { ...written.verify, settle: 0 }
  const spec: Spec = { ...written, reboot: true, nodes: ['w-1', 'w-2'], verify, workloads: { timeout: 60 } }
  const reboots = () => cluster.nodes.map(({ boots }) => boots - 1)
  await Promise.all(cluster.nodes.map(blockOverlay))

  const [[stop, exposed], traffic] = await underTraffic(cluster, () => {
    const rollout = bed.roll({ ...spec, verify: { ...verify, timeout: 40 } })
    return Promise.all([rollout, podsOnRebootedNodes(cluster, WEB, rollout)])
  })

  expect(stop).toMatchObject({ code: 1, errors: expect.stringMatching(/test\s+pod.*DNS/s) })
  expect(reboots().toSorted()).toEqual([0, 0, 1])
  expect((await cluster.nodeObjects()).map((node) => (node.spec.unschedulable ? 1 : 0))).toEqual(reboots())
  expect(exposed).toEqual([])
  expect(traffic.failuresOf(WEB)).toEqual([])

  await Promise.all(cluster.nodes.map(unblockOverlay))
  await bed.expectToComplete(spec)

  expect(reboots()).toEqual([1, 1, 0])
  expect(await cluster.api.list('/api/v1/pods?labelSelector=noderoll.io/test-pod')).toEqual([])
})
