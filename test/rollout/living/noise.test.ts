import { setTimeout as sleep } from 'node:timers/promises'
import { expect, it } from 'vitest'
import { createWorkloads } from '../../../simulation/workloads.ts'
import { PODS } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { BED, Living, RESIZE } from './living.ts'

describeRollout('a good change among living workloads', BED, (bed) => {
  const ops = new Living(bed)

  async function whileRepeating(everyMs: number, act: (round: number) => Promise<unknown>): Promise<string> {
    let isOver = false
    const repeat = async () => {
      for (let round = 0; !isOver; round++) await act(round).then(() => sleep(everyMs))
    }
    const rolling = ops.run(RESIZE).finally(() => {
      isOver = true
    })
    return (await Promise.all([rolling, repeat()]))[0]
  }

  it('completes while an HPA scales up and down, and a CronJob starts pods', async () => {
    await ops.start()
    await ops.workload('Deployment', 'web', 4)
    const ownerReferences = [{ apiVersion: 'batch.example.com/v1', kind: 'Job', name: 'j', uid: 'j', controller: true }]
    const spec = {
      restartPolicy: 'Never',
      terminationGracePeriodSeconds: 0,
      containers: [{ name: 'm', image: 'app:1' }],
    }
    const end = await whileRepeating(1_000, async (round) => {
      await ops.scale('Deployment', 'web', [8, 2, 6, 3][round % 4] ?? 1)
      await ops.api.ok('POST', PODS, { metadata: { name: `j-${round}`, labels: { app: 'j' }, ownerReferences }, spec })
      await ops.api.call('PATCH', `${PODS}/j-${round - 1}/status`, {
        status: { phase: round % 2 ? 'Failed' : 'Succeeded' },
      })
    })
    expect(end).toBe('done')
  })

  it('completes although a namespace with budgets is deleted', async () => {
    await ops.start()
    await createWorkloads({ kubernetes: bed.kube.accessOf('admin'), gracePeriodSeconds: 0 })
    await sleep(3_000)
    ops.atStopOf('w-1', () => ops.api.ok('DELETE', '/api/v1/namespaces/shop'))
    expect(await ops.run(RESIZE)).toBe('done')
  })
})
