import { expect, it } from 'vitest'
import { ClusterBed } from '../support/cluster/cluster-bed.ts'
import { addDns } from '../support/cluster/cluster-dns.ts'
import { addOverlay, dropLargePackets } from '../support/cluster/overlay.ts'

it('passes a healthy node, and stops at one whose overlay drops large packets', async () => {
  const bed = await ClusterBed.open()
  const { cluster } = bed
  await addOverlay(cluster)
  const [written] = await Promise.all([bed.noderoll.init(), addDns(cluster)])
  await dropLargePackets(cluster.hosts.host('w-2'))
  const verify = { ...written.verify, settle: 0, timeout: 40 }
  const reboot = (node: string) => bed.roll({ ...written, reboot: true, nodes: [node], verify })

  expect(await reboot('w-1')).toMatchObject({
    code: 0,
    output: expect.stringMatching(/passed on 1 of 1 node|1 partly tested/),
  })
  expect(await reboot('w-2')).toMatchObject({ code: 1, errors: expect.stringMatching(/with\s+large\s+packets/) })
  expect((await cluster.nodeObjects()).map(({ spec }) => spec.unschedulable === true)).toEqual([false, true, false])
})
