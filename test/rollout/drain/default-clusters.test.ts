import { expect, it } from 'vitest'
import { sayEnd } from '../../support/open-change/ends.ts'
import { ALL_CLEAR, moveDefaultCluster } from '../../support/platforms/all-clear.ts'
import { DEFAULT_CLUSTERS } from '../../support/platforms/default-clusters.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { allowDrain, drainSpec, startTwoPools } from '../../support/rollout/drain-shell.ts'
import { allowTestPod } from '../../support/rollout/test-pod-role.ts'

describeRollout('a move on a new cluster', {}, (bed) => {
  it.each(Object.entries(DEFAULT_CLUSTERS))('of %s gets its all-clear', async (_, cluster) => {
    expect(await moveDefaultCluster(bed, cluster)).toEqual(ALL_CLEAR)
  })

  it('of Windows nodes gets its all-clear, which says that no test pod has run', async () => {
    await startTwoPools(bed, { 'kubernetes.io/os': 'windows' })
    await Promise.all([bed.startWorker(), allowDrain(bed), allowTestPod(bed)])

    const end = await bed.endOf(await bed.start(drainSpec(bed, { selector: 'pool=old', to: 'pool=new', soak: '1s' })))

    const untested = [expect.stringMatching(/no test pod has run on w-3, w-4.*Linux/)]
    expect(end, sayEnd(end)).toMatchObject({ result: { allClear: true, drain: { untested } } })
  })
})
