import { readFile } from 'node:fs/promises'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { CommandBed } from '../support/rollout/command.ts'
import { temporalCli } from '../support/rollout/local-commands.ts'
import { RolloutBed } from '../support/rollout/rollout-bed.ts'
import { realTemporal } from '../support/run/parts.ts'
import { freePort } from '../support/run/ports.ts'
import { workflowBundle } from '../support/temporal/bundle.ts'
import { withDefaultPortAt } from '../support/temporal/default-port.ts'

let bed: RolloutBed

beforeAll(async () => {
  bed = await RolloutBed.open()
  await bed.startCluster({ workers: 2 })
})
afterAll(async () => {
  await bed.clean()
  await bed.close()
})

async function commandsWithDefaultAt(port: number): Promise<CommandBed> {
  const commands = await CommandBed.open({
    ...withDefaultPortAt(port),
    TEMPORAL_CLI: await temporalCli(),
    NODEROLL_WORKFLOW_BUNDLE: (await workflowBundle()).codePath,
  })
  onTestFinished(() => commands.close())
  await commands.file('rollout.yaml', bed.spec({ pools: { worker: { offering: 'large' } } }))
  return commands
}

it('plan and status need no server, and do not make later commands local', async () => {
  const commands = await commandsWithDefaultAt(await freePort())
  // As in a clone. An advice to choose one of its environments would break both commands.
  await commands.file('temporal.yaml', await readFile(new URL('../../temporal.yaml', import.meta.url), 'utf8'))

  const plan = await commands.run(['plan', '-o', 'json'])
  const status = await commands.run(['status', 'rollout.yaml', '-o', 'json'])
  const cancel = await commands.run(['cancel'])

  expect([plan.stderr, status.stderr]).toEqual(['', ''])
  expect(JSON.parse(plan.stdout)).toMatchObject({ nodeCount: 2, refusals: [] })
  expect(JSON.parse(status.stdout)).toMatchObject({ cluster: 'prod' })
  expect(cancel).toMatchObject({ code: 4, stderr: expect.stringMatching(/set TEMPORAL_ADDRESS .* --local/) })
})

it('plan uses a server at the default address, and its workers', async () => {
  const commands = await commandsWithDefaultAt(Number((await realTemporal()).address.split(':')[1]))

  expect(await commands.run(['plan'])).toMatchObject({ code: 4, stderr: expect.stringContaining('noderoll worker') })
})
