import { expect, it } from 'vitest'
import { describeApiServer } from '../../support/kubernetes/kubeadm-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { planOf, stopped } from '../../support/rollout/jobs.ts'

describeRollout('etcd members on worker nodes, with a spec that has no section etcd', {}, (bed) => {
  async function start(...hosts: string[]) {
    await bed.startCluster({ control: 1, workers: 3 })
    await describeApiServer(
      bed.kube.api,
      'c-1',
      bed.kube.url,
      `--etcd-servers=${hosts.map((one) => `https://${one}:2379`)}`,
    )
    await bed.startWorker()
    const { etcd: _, ...spec } = bed.spec({ pools: { worker: { offering: 'large', maxUnavailable: 2 } } })
    return spec
  }

  it('CKS-13 are named by the plan, and never down together', async () => {
    const spec = await start('c-1', 'w-1', 'w-2')
    let mostAway = 0
    bed.cluster.cloud.machineChanges.subscribe(() => {
      mostAway = Math.max(mostAway, bed.cluster.machines.filter(({ power }) => power !== 'running').length)
    })

    const { findings } = await planOf(bed, spec)
    const end = await bed.endOf(await bed.start(spec))

    expect(findings).toContainEqual(expect.objectContaining({ code: 'uncheckedQuorum', subject: 'w-1, w-2' }))
    expect(end).toMatchObject({ result: { outcome: 'done', state: 'Running', done: { count: 3 } } })
    expect(mostAway).toBe(1)
  })

  it.each([
    ['PreflightFailed', 'beside a member whose Node is deleted', ['c-1', 'w-1', 'w-9']],
    ['SettingsRefused', 'if etcd has only two', ['c-1', 'w-1']],
  ])('CKS-13, CKS-14 end a rollout with %s %s', async (type, _, hosts) => {
    const spec = await start(...hosts)
    bed.expiresAt = /another member may be down/

    expect(await bed.endOf(await bed.start(spec))).toMatchObject({ type })
    expect(stopped(bed)).toEqual([])
  })
})
