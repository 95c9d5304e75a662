import { expect, it } from 'vitest'
import { AT_ONCE, drainShell } from '../support/rollout/drain-shell.ts'
import { installRelease } from './releases.ts'
import { describeUpgrade } from './upgrade-bed.ts'

// 0.13.0 gave the name of a drain's cluster no id.
describeUpgrade('the report of a drain of the release', '45dce5e1', (bed) => {
  it('needs only its kubeconfig, until a later drain takes its place', async () => {
    await bed.startCluster({ workers: 3 })
    const shell = await drainShell(bed)
    const { command, bundle } = await installRelease('45dce5e1')
    const drain = [command, 'drain', 'w-1', ...AT_ONCE.split(' ')]
    const old = shell.commands.startProgram(process.execPath, drain, { NODEROLL_WORKFLOW_BUNDLE: bundle })
    expect(await old.ended).toMatchObject({ code: 0 })

    expect(await shell.run('report')).toMatchObject({ code: 0, text: expect.stringMatching(/done.*drain w-1/) })

    expect(await shell.run(`drain w-2 ${AT_ONCE}`)).toMatchObject({ code: 0 })
    expect(await shell.run('report')).toMatchObject({ code: 0, text: expect.stringMatching(/done.*drain w-2/) })
  })
})
