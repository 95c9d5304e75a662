import { expect, it } from 'vitest'
import { expectResizeAndUndo, runInit } from '../../support/installers/first-user.ts'
import { startOnVsphere } from '../../support/installers/layout.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'

describeRollout('a cluster with two sizes on vSphere', { judgesItself: true }, (bed) => {
  it('changes only the node of the edited size', { timeout: 600_000 }, async () => {
    const platform = await startOnVsphere(bed, { 'w-1': {}, 'w-2': { offering: '4cpu-8gib' }, 'w-3': {} })
    const user = await runInit({ bed, platform, env: { KUBECONFIG: await bed.kube.kubeconfigFile('admin') } })

    expect(user.warnings).toBe('')
    await expectResizeAndUndo(user, '4cpu-8gib', '8cpu-16gib', ['w-2'])
  })
})
