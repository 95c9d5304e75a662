import { expect, it } from 'vitest'
import { planText } from '../../../src/cli/output/plan-text.ts'
import { patchNode } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { planOf, stopped } from '../../support/rollout/jobs.ts'
import { storedSettings } from '../../support/rollout/story-world.ts'

const select = { labels: { 'kubernetes.io/hostname': 'w-2' } }
const large = { offering: 'large' }

describeRollout('the nodes that a rollout selects', { keepsWorker: true }, (bed) => {
  it('reports a stored selector that leaves nodes out, and removes it on request', async () => {
    await bed.startCluster({ workers: 3 })
    await bed.startWorker()
    await bed.roll({ pools: { worker: { ...large, select } } })
    await patchNode(bed, 'w-3', { metadata: { annotations: { 'noderoll.io/exclude': 'a long job runs' } } })

    const plan = planText(await planOf(bed, bed.spec({ pools: { worker: large } })), { verbose: true })
    const kept = await bed.roll({ pools: { worker: large } })
    const all = await bed.roll({ pools: { worker: { ...large, select: { all: true } } } })

    expect(plan).toContain('stored selector of worker: kubernetes.io/hostname=w-2')
    expect(plan).toContain('not included: w-1, w-3 (in no pool)')
    expect(kept).toMatchObject({ result: { warnings: [expect.stringContaining('leaves 2 nodes in no pool')] } })
    expect(all).toMatchObject({ result: { skipped: [{ name: 'w-3', why: expect.stringContaining('exclude') }] } })
    expect(stopped(bed)).toEqual(['w-2', 'w-1'])
  })

  it('refuses a selector with a typo, and removes a pool on request', async () => {
    await bed.startCluster({ workers: 2 })
    await bed.startWorker()
    await bed.roll({ pools: { canary: { type: 'worker', select } }, rollout: false })

    const typo = await bed.roll({ pools: { worker: { ...large, select: { labels: { pool: 'gneral' } } } } })
    await bed.roll({ pools: { worker: large }, removePools: ['canary'], rollout: false })

    expect(typo).toMatchObject({ type: 'SettingsRefused', message: expect.stringContaining('labels pool=gneral') })
    expect(Object.keys(await storedSettings(bed))).toEqual(['worker'])
  })
})
