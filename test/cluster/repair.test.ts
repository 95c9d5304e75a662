import { expect, it } from 'vitest'
import { ClusterBed } from '../support/cluster/cluster-bed.ts'
import { KUBELET_KUBECONFIG } from '../support/cluster/host-setup.ts'
import { isReady, NODES, PATIENTLY } from '../support/cluster/real-cluster.ts'
import { specOfRelease } from '../support/cluster/release.ts'
import { waitUntil } from '../support/wait.ts'

it('repairs kubelets that another tool has broken, if the spec tolerates unready nodes', async () => {
  const bed = await ClusterBed.open()
  await bed.onNodes(`sed -i s/:6443/:6444/ ${KUBELET_KUBECONFIG} && systemctl restart kubelet`)
  await waitUntil(async () => !(await bed.cluster.nodeObjects()).some(isReady), { for: 'unready nodes', ...PATIENTLY })
  const files = [{ to: KUBELET_KUBECONFIG, replace: ':6444', by: ':6443' }]
  const spec = await specOfRelease({ kubelet: { files } }, bed.cluster)

  const refused = await bed.roll({ ...spec, preflight: { timeout: 5 } })
  const repaired = await bed.roll({ ...spec, preflight: { tolerateUnready: NODES.length } })

  expect(repaired.code, repaired.errors).toBe(0)
  await bed.expectNodesInService()
  expect(refused).toMatchObject({ code: 1, errors: expect.stringContaining('preflight.tolerateUnready') })
})
