import { expect, it } from 'vitest'
import { ClusterBed } from '../support/cluster/cluster-bed.ts'
import { CONTAINERD_CONFIG } from '../support/cluster/host-setup.ts'

it('fails the soak of a canary that breaks only under pods, and changes no second node', async () => {
  const bed = await ClusterBed.open()
  // Without its CNI plugins, a node is Ready and keeps its DaemonSet pod, but starts no new pod.
  const release = { containerd: { files: [{ to: CONTAINERD_CONFIG, replace: '/usr/lib/cni', by: '/opt/cni/bin' }] } }

  // The test pod would find this before the soak.
  const rules = { stages: [{ nodes: 1, soak: 5 }], checkInterval: 2, verify: { timeout: 45, testPod: false as const } }

  const { errors, changed } = await bed.expectToStop(release, rules)

  expect(changed).toHaveLength(1)
  expect(errors).toMatch(new RegExp(`pod\\s+default/\\S+\\s+on\\s+${changed[0]}`, 's'))
})
