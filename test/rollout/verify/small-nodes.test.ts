import { expect, it } from 'vitest'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { commandsFor } from '../../support/rollout/run-commands.ts'

describeRollout('a node that has not noticed the hot-plug of its machine', {}, (bed) => {
  it('is named, and the job is complete only after the printed command', async () => {
    const { cloud, kubelets } = await bed.startCluster({ workers: 2 })
    kubelets.script('w-1', { keepsSize: true })
    for (const name of ['w-1', 'w-2']) cloud.machine(name).offering = 'large'
    kubelets.script('w-2', { keepsSize: false })
    cloud.onRequest({ call: 'start', machine: 'w-1' }, () => kubelets.script('w-1', { keepsSize: false }))
    const commands = await commandsFor(bed.spec({ pools: { worker: { offering: 'large' } } }))
    const RUN = ['run', '--yes', '--require-all']

    const first = await commands.run(RUN)
    const plan = await commands.run(['plan'])
    const [remedy = ''] = /(?<=noderoll )run .*--reboot.*/.exec(plan.stdout) ?? []

    expect(first).toMatchObject({ code: 8, stdout: expect.stringContaining('out of date: w-1') })
    expect(first.stdout + first.stderr).toContain(`noderoll ${remedy}`)
    expect(await commands.run([...remedy.split(' '), '--yes'])).toMatchObject({ code: 0 })
    expect(await commands.run(RUN)).toMatchObject({ code: 0 })
    expect((await bed.nodes()).map(({ status }) => status.capacity.cpu)).toEqual(['4', '4'])
    expect(bed.acts().filter((act) => act.startsWith('stop'))).toEqual(['stop w-1'])
  })
})
