import { expect, it } from 'vitest'
import { patchNode } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { AT_ONCE, cordonedNodes, drainShell, nodesOf, startTwoPools } from '../../support/rollout/drain-shell.ts'
import { place } from '../../support/rollout/placed-pods.ts'

describeRollout('noderoll drain to a pool with a start-up taint', {}, (bed) => {
  const taint = (taints: object[] | null) =>
    Promise.all(['w-3', 'w-4'].map((node) => patchNode(bed, node, { spec: { taints } })))

  it('says what it waits for, and moves the pods once the taint has gone', async () => {
    await startTwoPools(bed)
    await place(bed, 'web', { on: ['w-1', 'w-2'], startMs: 0 })
    await taint([{ key: 'agent-not-ready', effect: 'NoSchedule' }])
    const shell = await drainShell(bed)
    const line = 'drain -l pool=old --to pool=new --soak 0'

    const plan = await shell.run(`${line} --dry-run`)
    const move = shell.start(`${line} ${AT_ONCE.replace('1m', '3m')}`)
    await move.said('so far, no new node can run Deployment default/web')
    expect(await cordonedNodes(bed)).toEqual([])
    await taint(null)
    const { code, stderr } = await move.ended

    expect([plan.code, plan.text]).toEqual([0, expect.stringMatching(/may still be starting.*agent-not-ready/)])
    expect([code, await nodesOf(bed, 'web')], stderr).toEqual([0, ['w-3', 'w-4']])
  })
})
