import { expect, it } from 'vitest'
import { ALL_CLEAR, moveDefaultCluster } from '../support/platforms/all-clear.ts'
import { ADMITTING_CLUSTERS } from '../support/platforms/default-clusters.ts'
import { describeRollout } from '../support/rollout/describe-rollout.ts'

describeRollout('a move on a new cluster, with real admission', {}, (bed) => {
  it.each(Object.entries(ADMITTING_CLUSTERS))('of %s gets its all-clear', async (_, cluster) => {
    expect(await moveDefaultCluster(bed, cluster)).toEqual(ALL_CLEAR)
  })
})
