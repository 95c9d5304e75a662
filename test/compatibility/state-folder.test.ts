import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { outOfService } from '../rollout/temporal/scenes.ts'
import { offerings } from '../support/open-change/bad-change.ts'
import { CommandBed } from '../support/rollout/command.ts'
import { localServerPid, stopLocalServer, temporalCli } from '../support/rollout/local-commands.ts'
import { workflowBundle } from '../support/temporal/bundle.ts'
import { installRelease, LAST_RELEASE, ROOT } from './releases.ts'
import { describeUpgrade, expectEachResizedOnce, PATIENT, RESIZE } from './upgrade-bed.ts'

for (const release of ['d6cf829c', LAST_RELEASE] as const) {
  describeUpgrade('the current commands with the state folder of the release', release, (bed) => {
    it('list its trial, continue it, and keep the address of the Web UI', async () => {
      await bed.startCluster({ workers: 2 })
      const { command, bundle } = await installRelease(release)
      const commands = await CommandBed.open({ TEMPORAL_CLI: await temporalCli(), NODEROLL_WORKFLOW_BUNDLE: bundle })
      onTestFinished(() => commands.close())
      await commands.file('rollout.yaml', bed.spec(RESIZE))
      const run = ['run', '--file', 'rollout.yaml', '--yes']
      const server = async () =>
        JSON.parse(await readFile(join(commands.folder, '.local/state/noderoll/server.json'), 'utf8'))
      expect(await commands.runProgram(process.execPath, [command, ...run, '--limit', '1'])).toMatchObject({ code: 0 })
      const { clusterId, uiHost } = await server()
      const env = { NODEROLL_WORKFLOW_BUNDLE: (await workflowBundle()).codePath }

      expect((await commands.run(['list', '--local'], env)).stdout).toMatch(/prod .*done/)
      expect(await commands.run(run, env)).toMatchObject({ code: 0 })

      expect(offerings(bed)).toEqual(['large', 'large'])
      expect(await server()).toMatchObject({ clusterId, ...(uiHost && { uiHost }) })
    })
  })
}

/** Returns the version of the Temporal CLI that the sources in this folder download. */
async function pinnedIn(root: string): Promise<string | undefined> {
  return /VERSION = '(.+)'/.exec(await readFile(join(root, 'src/local/temporal-program.ts'), 'utf8'))?.[1]
}

// Temporal's dev server never migrates its database.
describeUpgrade('the current Temporal CLI with the database of the release', LAST_RELEASE, (bed) => {
  it('lists, ends and continues a rollout that was killed with its server while a machine was off', async () => {
    const { cloud } = await bed.startCluster({ workers: 2 })
    const { command, bundle } = await installRelease(LAST_RELEASE)
    const advice = 'the pinned Temporal CLI has changed; start the release with its own CLI in this test'
    expect(await pinnedIn(join(command, '../../..')), advice).toBe(await pinnedIn(ROOT))
    const ofRelease = { NODEROLL_WORKFLOW_BUNDLE: bundle }
    const { codePath } = await workflowBundle()
    const commands = await CommandBed.open({ TEMPORAL_CLI: await temporalCli(), NODEROLL_WORKFLOW_BUNDLE: codePath })
    onTestFinished(() => stopLocalServer(commands.folder).then(() => commands.close()))
    await commands.file('rollout.yaml', bed.spec({ ...PATIENT, pools: { worker: { offering: 'large' } } }))
    const run = ['run', '--file', 'rollout.yaml', '--yes']
    let isKilled = false
    const kill = async (): Promise<void> => {
      if (isKilled) return
      isKilled = true
      process.kill(await localServerPid(commands.folder), 'SIGKILL')
      await first.kill()
    }
    cloud.onRequest({ call: 'setOffering' }, kill, 'arrival')
    const first = commands.startProgram(process.execPath, [command, ...run], ofRelease)
    expect(await first.ended).toMatchObject({ code: null })

    expect((await commands.run(['list', '--local'])).stdout).toMatch(/prod .*interrupted/)
    const next = await commands.run(run)

    expect(next.stdout + next.stderr).toMatch(/an upgrade of noderoll.*noderoll run.*noderoll undo/s)
    expect([next.code, offerings(bed), await outOfService(bed)]).toEqual([5, ['large', 'small'], []])
    expect(await commands.run(run)).toMatchObject({ code: 0 })
    await expectEachResizedOnce(bed)
    expect((await commands.run(['list', '--local'])).stdout).toMatch(/prod .*done/)
    expect(await commands.run(['undo', '--local', '--file', 'rollout.yaml', '--yes'])).toMatchObject({ code: 0 })
    expect(offerings(bed)).toEqual(['small', 'small'])
  })
})
