import { expect, it } from 'vitest'
import { hasOffering, makeChangeBad, offerings } from '../../support/open-change/bad-change.ts'
import { leftOpenBy } from '../../support/open-change/ends.ts'
import { labelNodes, patchNode } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { A, B } from '../../support/rollout/story-world.ts'
import { BED, Living } from './living.ts'

const RESIZE_A = { pools: { a: { ...A, offering: 'large' } } }
const RESIZE_B = { pools: { b: { ...B, offering: 'huge' } } }

describeRollout('the spec of another pool', BED, (bed) => {
  const ops = new Living(bed)

  async function start(): Promise<void> {
    await ops.start()
    await labelNodes(bed, ['w-1', 'w-2'], { pool: 'a' })
    await labelNodes(bed, ['w-3'], { pool: 'b' })
    await ops.workload('StatefulSet', 'db', 1, { on: 'w-1' })
  }

  it('does not answer for a change that lacked only an excluded node, whose undo still works', async () => {
    await start()
    await patchNode(bed, 'w-2', { metadata: { annotations: { 'noderoll.io/exclude': 'licence' } } })
    expect([await ops.run(RESIZE_A), leftOpenBy(ops.last)]).toEqual(['done', []])
    await ops.letDaysPass(90)
    await ops.crash('db')

    expect(await ops.run(RESIZE_B), ops.said).toBe('done')
    expect(await ops.run({ ...RESIZE_A, undo: true }), ops.said).toBe('done')
    expect(offerings(bed)).toEqual(['small', 'small', 'huge'])
  })

  it('does not carry on an accepted change, also after it has closed without a skipped node', async () => {
    await start()
    makeChangeBad(bed, hasOffering('large'), { failingApps: ['db'] })
    bed.expiresAt = /^awaitWorkloads.*db/
    await ops.run(RESIZE_A)
    expect(await ops.accept(), ops.said).toBe(true)

    await ops.run(RESIZE_B)
    expect([await ops.run({ ...RESIZE_A, skipNodes: ['w-2'] }), leftOpenBy(ops.last)]).toEqual(['done', []])
    await ops.run(RESIZE_B)

    expect(ops.said).toMatch(/^done.*skips pool a, because its change has an accepted failure/)
    expect(offerings(bed)).toEqual(['large', 'small', 'huge'])
  })
})
