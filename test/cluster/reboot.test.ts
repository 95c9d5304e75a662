import { expect, it } from 'vitest'
import { ClusterBed } from '../support/cluster/cluster-bed.ts'

it('reboots every node once over SSH without a lost request of the replicated service', async () => {
  const bed = await ClusterBed.open()
  const hosts = bed.cluster.nodes
  const oldBootIds = await bed.reported('bootID')
  const oneMore = hosts.map(({ boots }) => boots + 1)
  const nodes = hosts.map(({ name, address }) => `${name}=${address}`)

  await bed.expectToComplete({ machines: { provider: 'ssh', nodes }, reboot: true })

  expect((await bed.reported('bootID')).filter((id) => oldBootIds.includes(id))).toEqual([])
  expect(hosts.map(({ boots }) => boots)).toEqual(oneMore)
})
