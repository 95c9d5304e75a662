import { expect, it } from 'vitest'
import { TEST_ACCESS } from '../../support/rollout/access.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'
import { waitUntil } from '../../support/wait.ts'

const LARGE = { worker: { offering: 'large' } } as const

describeRollout('a worker whose access file does not allow the kubeconfig and URLs of a spec', {}, (bed) => {
  it('InvalidSpec refuses the spec, lists all mistakes and the missing access file lines, and sends no request', async () => {
    bed.access = {}
    await bed.startCluster({ workers: 1 })
    await bed.startWorker()
    bed.cluster.cloud.log.clear()
    const start = await bed.kube.audit.mark()
    const { kubeconfig } = bed.target().kubernetes

    const end = await bed.roll({ pools: LARGE, startStopped: 1 as never })

    expect(end).toMatchObject({ kind: 'failed', type: 'InvalidSpec' })
    for (const says of [
      'The spec has 3 mistakes',
      'startStopped: ',
      `kubernetes.kubeconfig: this worker is not allowed to use ${kubeconfig}`,
      `kubeconfigs: [${kubeconfig}]`,
      'machines.url, etcd.url: ',
      `urls: [${bed.cluster.cloud.url}]`,
    ])
      expect(end).toHaveProperty('message', expect.stringContaining(says))
    await bed.kube.audit.settled()
    expect(await bed.kube.audit.since(start, { user: 'noderoll' })).toEqual([])
    expect(bed.cluster.cloud.log.all()).toEqual([])
  })

  it('CKS-24 does not fail the rollout: a later worker with access starts the stopped machine', async () => {
    await bed.startCluster({ workers: 1 })
    await bed.startWorker()
    const { cloud } = bed.cluster
    cloud.faults.add({ call: 'start', count: 1, effect: { kind: 'blackHole' } })
    const asked = new Promise<void>((resolve) => {
      cloud.onRequest({ call: 'start' }, async () => resolve(), 'arrival')
    })
    const handle = await bed.start(bed.spec({ pools: LARGE, machineTimeout: '30s' }))
    await asked
    await bed.stopWorker()

    bed.access = {}
    await bed.startWorker()
    const isShown = async () => JSON.stringify(await handle.query('progress')).includes('this worker refuses')
    await waitUntil(isShown, { for: 'the refusal in progress', everyMs: 300 })
    const lastFailure = await waitUntil(
      async () => (await handle.describe()).raw.pendingActivities?.[0]?.lastFailure?.message,
      { for: 'a refused attempt' },
    )
    expect(cloud.machine('w-1').power).toBe('stopped')
    await bed.stopWorker()
    bed.access = TEST_ACCESS
    await bed.startWorker()
    const end = await bed.endOf(handle)

    expect(lastFailure).toContain(`urls: [${cloud.url}]`)
    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', failed: [] } })
    expect(bed.acts()).toEqual(['stop w-1', 'setOffering w-1', 'start w-1'])
    expect(marksOf(await bed.node('w-1'))).toEqual([])
  })
})
