import { expect, it } from 'vitest'
import { offerings } from '../../support/open-change/bad-change.ts'
import { NO_ERRORS, reading, startWorkerWithEndpoints } from '../../support/open-change/endpoints.ts'
import { outcomeOf } from '../../support/open-change/ends.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'

const pools = { worker: { offering: 'large' } }

describeRollout('a gate that has stopped a change', {}, (bed) => {
  it('CKS-30 must pass in a retry, although the new spec loosens it and takes no further node', async () => {
    await bed.startCluster({ workers: 2 })
    let isRepaired = false
    await startWorkerWithEndpoints(bed, () => reading(Number(!isRepaired && offerings(bed).includes('large'))))
    const loosened = { pools, gates: [{ ...NO_ERRORS, max: 5 }] }

    const ends = [await bed.roll({ pools, gates: [NO_ERRORS] }), await bed.roll({ ...loosened, nodes: ['w-1'] })]

    expect(ends.map(outcomeOf)).toEqual(['GateFailed', 'GateFailed'])
    expect(offerings(bed)).toEqual(['large', 'small'])

    isRepaired = true

    expect(outcomeOf(await bed.roll(loosened))).toBe('done')
  })
})
