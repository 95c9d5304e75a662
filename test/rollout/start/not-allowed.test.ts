import { expect, it } from 'vitest'
import { answer } from '../../support/proxy.ts'
import { expectAsFound, found } from '../../support/rollout/batch-nodes.ts'
import { addBarePod } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'

describeRollout('a missing permission', { proxy: true }, (bed) => {
  function forbids(verb: string, resource: string) {
    const message = `${resource} "x" is forbidden: User "noderoll" cannot ${verb} resource "${resource}" in API group ""`
    return answer(403, { kind: 'Status', code: 403, reason: 'Forbidden', message })
  }

  it('K1 to read the Lease fails the rollout with NotAllowed, not with ClusterBusy', async () => {
    await bed.startCluster({ workers: 1 })
    await bed.startWorker()
    bed.proxy.on({ path: /\/leases/ }, forbids('get', 'leases'))

    const end = await bed.roll({ pools: { worker: { offering: 'large' } } })

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'NotAllowed',
      message: expect.stringMatching(/prod: could not read the Lease .*cannot get resource "leases"/),
    })
    expect(bed.acts(false)).toEqual([])
  })

  it('K1 to patch nodes fails the rollout with NotAllowed, not with NodeChanged', async () => {
    await bed.startCluster({ workers: 1 })
    await bed.startWorker()
    const before = await found(bed)
    bed.proxy.on({ method: 'PATCH', path: /\/nodes\// }, forbids('patch', 'nodes'))

    const end = await bed.roll({ pools: { worker: { offering: 'large' } } })

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'NotAllowed',
      message: expect.stringMatching(/could not cordon w-1: .*cannot patch resource "nodes"/),
    })
    await expectAsFound(bed, before)
    expect(bed.acts(false)).toEqual([])
  })

  it('K1 to evict pods fails the rollout with NotAllowed, and the node is not quarantined', async () => {
    await bed.startCluster({ workers: 2 })
    await bed.startWorker()
    await addBarePod(bed.kube.api, 'web', 'w-1')
    const before = await found(bed)
    bed.proxy.on({ path: /\/eviction$/ }, forbids('create', 'pods/eviction'))

    const end = await bed.roll({
      pools: { worker: { offering: 'large' } },
      drain: { timeout: '20s', onBlocked: 'quarantine', barePods: 'evict' },
    })

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'NotAllowed',
      message: expect.stringMatching(/could not drain w-1: .*cannot create resource "pods\/eviction"/),
    })
    await expectAsFound(bed, before)
    expect(bed.acts(false)).toEqual([])
  })
})
