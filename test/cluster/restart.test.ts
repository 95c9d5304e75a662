import { expect, it } from 'vitest'
import { ClusterBed } from '../support/cluster/cluster-bed.ts'
import { MEMORY_MIB } from '../support/cluster/host-cloud.ts'
import { resizeTo } from '../support/cluster/installation.ts'
import { NODES } from '../support/cluster/real-cluster.ts'
import { SINGLE } from '../support/cluster/workloads.ts'

it('restarts every node with more memory without a lost request of the replicated service', async () => {
  const bed = await ClusterBed.open()
  const oldBootIds = await bed.reported('bootID')

  const traffic = await bed.expectToComplete(resizeTo('large', bed.cluster))

  expect((await bed.reported('bootID')).filter((id) => oldBootIds.includes(id))).toEqual([])
  const memory = (await bed.cluster.nodeObjects()).map(({ status }) => status.capacity.memory)
  expect(memory).toEqual(NODES.map(() => `${MEMORY_MIB.large / 1024}Gi`))
  // The eviction of a single replica is an outage. This proves that the client notices one.
  expect(traffic.failuresOf(SINGLE)).not.toEqual([])
})
