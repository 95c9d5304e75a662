import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { Rollout, type Story } from './rollout.ts'
import { STORY } from './story.ts'

/** Runs many random rollouts. If a check fails, fast-check prints the seed and the `Story`. */
async function forEveryRollout(check: (rollout: Rollout, story: Story) => void): Promise<void> {
  await fc.assert(
    fc.property(STORY, (story) => {
      const rollout = new Rollout(story)
      rollout.run()
      check(rollout, story)
    }),
    { numRuns: 300 },
  )
}

describe('the replacement of all machines of a pool, for random platforms and faults', () => {
  it('VMSS-02, VMSS-06, B23 stays within both limits, and deletes only drained machines', async () => {
    await forEveryRollout(({ platform }) => expect(platform.wrongs).toEqual([]))
  })

  it('VMSS-05, VMSS-08 ends with the capacity that the other clients want', async () => {
    await forEveryRollout(({ platform, unclear }) => {
      expect(Math.abs(platform.target - platform.wanted)).toBeLessThanOrEqual(unclear)
    })
  })

  it('VMSS-01 replaces every old machine, unless a new machine does not work', async () => {
    await forEveryRollout(({ platform, isStopped }, { creations }) => {
      const isPossible = creations.every((creation) => creation === 'works')
      expect(isPossible && isStopped).toBe(false)
      expect(isStopped ? [] : platform.old).toEqual([])
    })
  })
})
