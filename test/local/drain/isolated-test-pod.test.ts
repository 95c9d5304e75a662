import { expect, it } from 'vitest'
import { POD_CHECKS } from '../../../src/core/model/test-pod.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { AT_ONCE, cordonedNodes, drainShell, startTwoPools } from '../../support/rollout/drain-shell.ts'

describeRollout('the commands, if the test pod reaches nothing', {}, (bed) => {
  it('change no node, and their printed ways out work', async () => {
    await startTwoPools(bed)
    await bed.kube.api.call('POST', '/api/v1/namespaces', { metadata: { name: 'closed' } })
    for (const node of ['w-1', 'w-2', 'w-3', 'w-4']) bed.cluster.kubelets.script(node, { brokenPaths: POD_CHECKS })
    const shell = await drainShell(bed)
    const move = `drain -l pool=old --to pool=new --soak 0 --test-namespace closed ${AT_ONCE}`
    const ways = /namespace closed reaches nothing.*NetworkPolicy.*--test-namespace.*--may-lose test-pod\/start/

    const stop = await shell.run(move)
    expect([stop.code, stop.text, await cordonedNodes(bed)]).toEqual([1, expect.stringMatching(/NetworkPolicy/), []])
    expect((await shell.run('status --verbose')).text).toMatch(ways)
    const moved = await shell.run(`${move} --may-lose test-pod/start`)
    expect([moved.code, moved.text]).toEqual([0, expect.stringMatching(/not tested.*You can delete the old pool/)])

    const refused = await shell.run('uncordon w-1 --reboot-wait 0 --test-namespace closed')
    expect([refused.text, await cordonedNodes(bed)]).toEqual([expect.stringMatching(ways), ['w-1', 'w-2']])
    const [, wayOut = ''] = /noderoll (uncordon .*--may-lose \S+)$/m.exec(refused.stderr) ?? []
    expect([(await shell.run(wayOut)).code, await cordonedNodes(bed)]).toEqual([0, ['w-2']])
  })
})
