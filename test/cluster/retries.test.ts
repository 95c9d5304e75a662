import { expect, it } from 'vitest'
import { ClusterBed } from '../support/cluster/cluster-bed.js'
import { CONTAINERD_CONFIG, KUBELET_KUBECONFIG } from '../support/cluster/host-setup.js'
import type { Release } from '../support/cluster/release.js'

const STARTS = 5

const BAD_RELEASES: [fault: string, release: Release][] = [
  [
    'its kubelet cannot reach the API server',
    { kubelet: { files: [{ to: KUBELET_KUBECONFIG, replace: ':6443', by: ':6444' }] } },
  ],
  // This node passes its verification. Only the pods of the next drain show the fault.
  [
    'its containerd starts no pod',
    { containerd: { files: [{ to: CONTAINERD_CONFIG, replace: '/usr/lib/cni', by: '/opt/cni/bin' }] } },
  ],
]

it.each(BAD_RELEASES)(
  'changes only one node in five starts of a release if %s',
  async (_, release) => {
    const bed = await ClusterBed.open()
    const changed = new Set<string>()

    // Each call checks that the rollout fails, and that all nodes work with their old files afterwards.
    for (let start = 0; start < STARTS; start++)
      for (const node of (await bed.expectToStop(release)).changed) changed.add(node)

    expect([...changed]).toHaveLength(1)
  },
  // Each start runs into a time limit, and then restores its node.
  STARTS * 300_000,
)
