import { expect, it } from 'vitest'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'

describeRollout('a pool with a list of offerings', { keepsWorker: true }, (bed) => {
  function noRoomFor(offering: string): void {
    bed.cluster.cloud.faults.add({
      ...{ call: 'start', machine: 'w-1', offering },
      ...{ effect: { kind: 'capacity' }, count: null },
    })
  }

  it('CKS-01 tries the offerings in their order until one has capacity', async () => {
    await bed.startCluster({ workers: 1 })
    noRoomFor('large')
    await bed.startWorker()

    const end = await bed.roll({ pools: { worker: { offering: ['large', 'huge'] } } })

    expect(end).toMatchObject({ kind: 'completed', result: { done: { names: ['w-1'] }, state: 'Running' } })
    expect(bed.acts(false)).toEqual([
      ...['stop w-1', 'setOffering w-1', 'start w-1'],
      ...['setOffering w-1', 'start w-1'],
    ])
    expect(bed.cluster.cloud.machine('w-1').offering).toBe('huge')
  })

  it('K2, CKS-01 returns to the old offering if no offering of the list has capacity', async () => {
    await bed.startCluster({ workers: 2 })
    for (const offering of ['large', 'huge']) noRoomFor(offering)
    await bed.startWorker()

    const end = await bed.roll({ pools: { worker: { offering: ['large', 'huge'] } } })

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'CapacityUnavailable',
      message: expect.stringMatching(/no room for large.*no room for huge/),
    })
    expect(bed.cluster.cloud.machine('w-1')).toMatchObject({ power: 'running', offering: 'small' })
    expect(marksOf(await bed.node('w-1'))).toEqual([])
    expect(isCordoned(await bed.node('w-1'))).toBe(false)
  })
})
