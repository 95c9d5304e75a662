import { expect, it } from 'vitest'
import { ClusterBed } from '../support/cluster/cluster-bed.ts'
import { KUBELET_KUBECONFIG } from '../support/cluster/host-setup.ts'

// This kubelet passes its own health check, and its Node stays Ready for most of a minute.
it('restores the first node if its kubelet cannot reach the API server', async () => {
  const bed = await ClusterBed.open()

  const { errors, changed } = await bed.expectToStop({
    kubelet: { files: [{ to: KUBELET_KUBECONFIG, replace: ':6443', by: ':6444' }] },
  })

  expect(changed).toHaveLength(1)
  expect(errors).toMatch(new RegExp(`${changed[0]}.*kubelet`))
})
