import { expect, it } from 'vitest'
import { DISRUPTIVE_UPGRADE, ensureClusterPrograms, UPGRADE } from '../../scripts/programs/cluster-programs.mjs'
import { ClusterBed } from '../support/cluster/cluster-bed.ts'
import { BIN } from '../support/cluster/host-setup.ts'
import { NODES } from '../support/cluster/real-cluster.ts'
import { programFiles, specOfRelease } from '../support/cluster/release.ts'
import { AGENT, WEB, type Workload } from '../support/cluster/workloads.ts'

it('drains before a new minor version of the kubelet restarts slow pods', async () => {
  const bed = await ClusterBed.open(DISRUPTIVE_UPGRADE, { ...WEB, startSeconds: 20 })
  const { cluster } = bed
  const kubelet = { version: DISRUPTIVE_UPGRADE.to, files: programFiles(cluster.programs.kubernetes, BIN, 'kubelet') }

  await bed.expectToComplete(await specOfRelease({ kubelet }, cluster))

  expect(await bed.reported('kubeletVersion')).toEqual(NODES.map(() => `v${DISRUPTIVE_UPGRADE.to}`))
  const restartsOf = async (workload: Workload) =>
    (await cluster.podsOf(workload)).map(({ status }) => status.containerStatuses[0].restartCount)
  // The DaemonSet shows what happens to pods that stay on the node.
  expect(await restartsOf(AGENT)).toEqual([1, 1, 1])
  expect(await restartsOf(WEB)).toEqual([0, 0, 0])
})

it('refuses a kubelet that is newer than the API server', async () => {
  const bed = await ClusterBed.open(DISRUPTIVE_UPGRADE)
  const { kubernetes } = await ensureClusterPrograms(UPGRADE)

  const { errors, changed } = await bed.expectToStop({
    kubelet: { version: UPGRADE.to, files: programFiles(kubernetes, BIN, 'kubelet') },
  })

  expect(changed).toEqual([])
  expect(errors).toMatch(/kubelet.*1\.34.*1\.31/)
})
