import { expect, it } from 'vitest'
import { hasOffering, makeChangeBad } from '../../support/open-change/bad-change.ts'
import { follow, remediesOf, remedyOf } from '../../support/open-change/remedies.ts'
import { cordon } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { BED, Living, REBOOT, RESIZE } from './living.ts'

describeRollout('the last working node of a pool', BED, (bed) => {
  const ops = new Living(bed)

  it('stays in service, whatever was accepted, and the broken nodes can be repaired', async () => {
    await ops.start()
    await ops.workload('Deployment', 'web', 3)
    const repair = makeChangeBad(bed, hasOffering('large'), { hasDiskPressure: true })
    bed.expiresAt = /^verifyHealth.*(DiskPressure|disk-pressure)|last working/

    const ends = [await ops.run(RESIZE), ...(await ops.acceptUntilDone(RESIZE))]

    expect(ends, ops.said).toEqual(['VerifyFailed', 'VerifyFailed', 'PreflightFailed'])
    expect([await ops.cordoned(), await ops.ready('web')]).toEqual([['w-1', 'w-2'], 3])
    repair()
    bed.expiresAt = null
    expect(await ops.run(await follow(bed, remedyOf(ops.last, 'retry'), RESIZE)), ops.said).toBe('done')
    expect([await ops.run(RESIZE), ops.large()], ops.said).toEqual(['done', 3])
  })

  it.each([
    ['repair', 2],
    ['skip', 1],
  ] as const)(
    'waits for a node that an administrator has cordoned, and the remedy "%s" works',
    async (kind, changed) => {
      await ops.start(2)
      await cordon(bed, 'w-2')
      bed.expiresAt = /last working/
      const { findings } = await (await bed.startType('planRollout', bed.spec(RESIZE))).result()
      expect(findings).toContainEqual(expect.objectContaining({ code: 'lastWorkingNode', subject: 'w-1' }))

      expect([await ops.run(RESIZE), ops.stops()], ops.said).toEqual(['PreflightFailed', ['w-2']])

      bed.expiresAt = null
      expect([await ops.run(await follow(bed, remedyOf(ops.last, kind), RESIZE)), ops.large()], ops.said).toEqual([
        'done',
        changed,
      ])
    },
  )

  it('goes after a broken node that the change repairs', async () => {
    await ops.start(2)
    await ops.die('w-2')
    ops.atStopOf('w-2', async () => bed.cluster.kubelets.script('w-2', { neverReady: false }))

    bed.expiresAt = /last working/
    expect([await ops.run(REBOOT), ops.stops()]).toEqual(['PreflightFailed', []])
    bed.expiresAt = null

    const advised = await follow(bed, remedyOf(ops.last, 'retry'), REBOOT)

    expect([await ops.run(advised), ops.stops()], ops.said).toEqual(['done', ['w-2', 'w-1']])
  })

  it.each([0, 1])('is not at stake beside one dead node, and way %i to skip that node works', async (way) => {
    await ops.start()
    await ops.die('w-3')
    bed.expiresAt = /^preflightBatch.*w-3/
    expect(await ops.run(REBOOT)).toBe('PreflightFailed')
    const [first, ...skips] = remediesOf(ops.last)
    expect([first?.kind, skips.length]).toEqual(['repair', 2])

    await ops.run(await follow(bed, skips[way] ?? remedyOf(ops.last, 'skip'), REBOOT))

    expect([ops.said, ops.stops()]).toEqual([expect.stringMatching(/^done/), ['w-1', 'w-2']])
  })
})
