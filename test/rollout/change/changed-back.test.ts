import { expect, it } from 'vitest'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'

describeRollout('a machine that another tool changes back', {}, (bed) => {
  it('CKS-22 ends the rollout after the second time, and names the node', async () => {
    await bed.startCluster({ workers: 2 })
    const { cloud } = bed.cluster
    // While noderoll changes one machine, another tool restores the old offering of the other machine.
    cloud.onRequest({ call: 'stop' }, ({ machine }) => {
      cloud.machine(machine === 'w-1' ? 'w-2' : 'w-1').offering = 'small'
    })
    await bed.startWorker()

    const end = await bed.roll({ pools: { worker: { offering: 'large' } } })

    expect(end).toMatchObject({ kind: 'failed', type: 'NodeChanged' })
    expect(end).toMatchObject({ message: expect.stringMatching(/w-1 was changed 2 times.*offering small → large/) })
    expect(bed.acts().filter((act) => act.startsWith('stop'))).toEqual(['stop w-1', 'stop w-2', 'stop w-1', 'stop w-2'])
  })
})
