import { expect, it } from 'vitest'
import type { Progress } from '../../../src/core/model/progress.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { waitUntil } from '../../support/wait.ts'

describeRollout('the second attempt to stop a control node', { keepsWorker: true }, (bed) => {
  it('CKS-13 waits until etcd has recovered, and only then stops the machine', async () => {
    const { cloud } = await bed.startCluster({ control: 3, workers: 0 })
    await bed.startWorker()
    bed.beforeStep = async (step) => {
      if (step !== 'stopMachine') return
      bed.beforeStep = null
      cloud.scriptEtcd('c-3', { healthy: false })
      throw new Error('the first attempt is lost')
    }

    const handle = await bed.start(bed.spec({ pools: { control: { offering: 'large' } }, nodes: ['c-2'] }))
    await waitUntil(async () => JSON.stringify(await handle.query<Progress>('progress')).includes('2 of 3 voters'), {
      for: 'the check of the quorum',
    })
    const actsWithoutQuorum = bed.acts(false)
    cloud.scriptEtcd('c-3', { healthy: true })

    expect(actsWithoutQuorum).toEqual([])
    expect(await bed.endOf(handle)).toMatchObject({ result: { outcome: 'done', done: { names: ['c-2'] } } })
  })
})
