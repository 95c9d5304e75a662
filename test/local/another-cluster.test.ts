import { expect, it } from 'vitest'
import { runInit } from '../support/installers/first-user.ts'
import { startOnHetzner } from '../support/installers/layout.ts'
import { describeRollout } from '../support/rollout/describe-rollout.ts'

describeRollout('a spec from init for a context named default', { judgesItself: true }, (bed) => {
  it('CKS-00 refuses another cluster before its first rollout, and takes a rebuilt one as advised', async () => {
    const platform = await startOnHetzner(bed, { 'w-1': {}, 'w-2': {} })
    const env = { KUBECONFIG: await bed.kube.kubeconfigFile('admin', bed.kube.url, { context: 'default' }) }
    const { commands, spec } = await runInit({ bed, platform, env })
    const ofOther = spec.replace(/^cluster: .*/m, 'cluster: default-25f94c61').replaceAll('cx23', 'cx33')
    await commands.file('rollout.yaml', ofOther)

    const refused = await commands.run(['run', '--yes'])

    expect(refused.code).toBe(3)
    expect(await platform.states()).toEqual({ 'w-1': 'running cx23', 'w-2': 'running cx23' })
    const [advised = ''] = /cluster:\s+default-\w+/.exec(refused.stdout + refused.stderr) ?? []
    await commands.file('rollout.yaml', ofOther.replace(/^cluster: .*/m, advised.replace(/\s+/, ' ')))
    expect((await commands.run(['plan'])).code).toBe(0)
  })
})
