import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { offerings } from '../support/open-change/bad-change.js'
import { CommandBed } from '../support/rollout/command.js'
import { temporalCli } from '../support/rollout/local-commands.js'
import { workflowBundle } from '../support/temporal/bundle.js'
import { installRelease, releasesFrom } from './releases.js'
import { describeUpgrade, RESIZE } from './upgrade-bed.js'

for (const release of releasesFrom('d6cf829c')) {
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
