import { expect, it } from 'vitest'
import { hasOffering, makeChangeBad, offerings } from '../../support/open-change/bad-change.ts'
import { leftOpenBy } from '../../support/open-change/ends.ts'
import { remediesOf } from '../../support/open-change/remedies.ts'
import { addLateBarePod } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { BED, Living, REBOOT, RESIZE } from './living.ts'

describeRollout('the ways out', BED, (bed) => {
  const ops = new Living(bed)

  it('end with an undo, although a node still lacks an earlier change', async () => {
    await ops.start()
    await ops.run({ ...RESIZE, skipNodes: ['w-3'] })
    await ops.run({ pools: { worker: { offering: 'huge' } }, limit: 1 })

    expect(await ops.run({ ...RESIZE, undo: true }), ops.said).toBe('done')

    expect([offerings(bed), leftOpenBy(ops.last)]).toEqual([['large', 'large', 'small'], []])
  })

  it('of an urgent reboot do not include those of a failed resize', async () => {
    await ops.start()
    await ops.workload('StatefulSet', 'db', 1, { on: 'w-1' })
    makeChangeBad(bed, hasOffering('large'), { failingApps: ['db'] })
    bed.expiresAt = /^awaitWorkloads.*is not Ready/
    expect(await ops.run(RESIZE)).toBe('WorkloadsUnhealthy')
    addLateBarePod(bed, 'debug', 'w-3')

    expect(await ops.run({ ...REBOOT, nodes: ['w-3'] })).toBe('DrainRefused')

    expect(remediesOf(ops.last).map(({ kind }) => kind)).toEqual(['repair', 'relax'])
  })
})
