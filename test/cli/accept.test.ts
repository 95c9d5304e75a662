import { afterAll, beforeAll, expect, it } from 'vitest'
import { hasOffering, makeChangeBad } from '../support/open-change/bad-change.ts'
import { runWorkload } from '../support/rollout/batch-pods.ts'
import { CommandBed } from '../support/rollout/command.ts'
import { describeRollout } from '../support/rollout/describe-rollout.ts'
import { workflowBundle } from '../support/temporal/bundle.ts'

describeRollout('noderoll accept without a standing worker', {}, (bed) => {
  let commands: CommandBed
  beforeAll(async () => {
    commands = await CommandBed.open({
      TEMPORAL_ADDRESS: bed.address,
      TEMPORAL_NAMESPACE: bed.namespace,
      NODEROLL_WORKFLOW_BUNDLE: (await workflowBundle()).codePath,
    })
  })
  afterAll(() => commands.close())

  it('CKS-31 lets a failed change end, and the result and the report record it', { timeout: 600_000 }, async () => {
    await bed.startCluster({ workers: 1 })
    await runWorkload(bed.kube.api, 'Deployment', 'ingress', { on: {}, replicas: 1 })
    makeChangeBad(bed, hasOffering('large'), { failingApps: ['ingress'] })
    bed.breaksOnPurpose('ingress', 'a person accepts its failure')
    const spec = bed.spec({ pools: { worker: { offering: 'large' } }, workloads: { timeout: '2s' } })
    const run = ['run', '--file', await commands.file('spec.json', spec), '--yes']

    const failed = await commands.run(run)
    const status = await commands.run(['status', 'prod', '--local', '--verbose'])

    const [command = '', id = ''] = /noderoll accept prod (\w+) --reason TEXT/.exec(status.stdout) ?? []
    expect(failed.code, failed.stderr).toBe(1)
    expect(status.stdout).toContain(`failure ${id} (WorkloadsUnhealthy)`)
    expect(failed.stderr).toMatch(/noderoll status .*--verbose/)

    const pasted = await commands.run([...command.split(' ').slice(1), '--local'])
    expect(pasted).toMatchObject({ code: 2, stderr: expect.stringContaining('TEXT is a placeholder') })

    const accepted = await commands.run(['accept', 'prod', id, '--reason', 'not in use', '--local'])

    expect(accepted).toMatchObject({ code: 0, stderr: '' })
    expect(accepted.stdout).toMatch(/counts as normal: .*ingress/)

    const done = await commands.run(run)
    const report = await commands.run(['report', 'prod', '-o', 'json'])

    expect(done.code, done.stderr).toBe(0)
    expect(done.stdout).toContain('prod: no node to change, but the open change needs its checks')
    expect(done.stdout).toContain(`tester accepted failure ${id}`)
    expect(JSON.parse(report.stdout)).toMatchObject({
      outcome: 'done',
      accepted: [{ id, by: 'tester', reason: 'not in use', failure: expect.stringContaining('ingress') }],
    })
    expect(await bed.record()).toMatchObject({ changes: '[]' })
    expect(bed.acts().filter((act) => act.startsWith('stop'))).toEqual(['stop w-1'])
  })
})
