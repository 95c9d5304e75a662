import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { isAlive } from '../../../src/local/processes.ts'
import { addStuckBudget } from '../../support/rollout/batch-pods.ts'
import { CommandBed } from '../../support/rollout/command.ts'
import { localServerPid, stopLocalServer, temporalCli } from '../../support/rollout/local-commands.ts'
import { place } from '../../support/rollout/placed-pods.ts'
import { marksOf, RolloutBed } from '../../support/rollout/rollout-bed.ts'
import { workflowBundle } from '../../support/temporal/bundle.ts'
import { waitUntil } from '../../support/wait.ts'

describe('noderoll run, interrupted while a machine is off', () => {
  let bed: RolloutBed
  let commands: CommandBed
  let allowResize: () => void
  let isOff: boolean
  const RUN = ['run', '--file', 'rollout.json']
  const writeSpec = (offering: string) =>
    commands.file('rollout.json', {
      ...bed.target(),
      pools: { worker: { offering } },
      verify: { settle: 0, testPod: false },
      slowStart: false,
      rollout: true,
    })
  const untilOff = () => waitUntil(() => isOff, { for: 'a stopped machine', timeoutMs: 300_000 })
  const machines = () => bed.cluster.cloud.machinesOf('prod').map(({ power, offering }) => `${power} ${offering}`)

  beforeAll(async () => {
    bed = await RolloutBed.open()
  })
  beforeEach(async () => {
    const { codePath } = await workflowBundle()
    commands = await CommandBed.open({ TEMPORAL_CLI: await temporalCli(), NODEROLL_WORKFLOW_BUNDLE: codePath })
    const { cloud } = await bed.startCluster({ workers: 2 })
    const allowed = new Promise<void>((resolve) => {
      allowResize = resolve
    })
    isOff = false
    const hold = () => {
      isOff = true
      return allowed
    }
    cloud.onRequest({ call: 'setOffering' }, hold, 'arrival')
    await writeSpec('large')
  })
  afterEach(async () => {
    allowResize()
    await stopLocalServer(commands.folder)
    await commands.close()
    await bed.clean()
  })
  afterAll(() => bed.close())

  async function expectNothingLeft() {
    for (const node of await bed.nodes()) expect([node.spec.unschedulable ?? false, marksOf(node)]).toEqual([false, []])
    expect(await bed.leaseHolder()).toBeNull()
    expect(isAlive(await localServerPid(commands.folder))).toBe(false)
  }

  it('continues the same rollout after kill -9, but not with another spec', async () => {
    const first = commands.start([...RUN, '--yes'])
    await untilOff()
    const [, runId] = /\(run (\S+)\)/.exec(first.stdout) ?? []
    await first.kill()
    allowResize()

    const progress = await commands.run(['progress', 'prod'])
    expect(progress).toMatchObject({ code: 0, stderr: expect.stringContaining('was interrupted') })

    const status = await commands.run(['status', '--file', 'rollout.json', '--local'])
    const list = await commands.run(['list', '--local'])
    for (const { stdout } of [status, list]) {
      expect(stdout).toMatch(/interrupted\s.*resize 2 nodes: offering small → large/)
      expect(stdout).toContain(runId?.slice(-8))
      expect(stdout).not.toContain('running')
      expect(stdout).toContain('\n  noderoll run --file rollout.json --continue\n')
    }

    await writeSpec('huge')
    const other = await commands.run([...RUN, '--yes'])
    expect(other).toMatchObject({ code: 3, stderr: expect.stringContaining('--continue') })
    expect(machines()).toEqual([expect.stringMatching(/^stopped/), 'running small'])
    expect(isAlive(await localServerPid(commands.folder))).toBe(false)

    await writeSpec('large')
    expect((await commands.run(RUN)).stderr).toContain('rollout of prod (resize 2 nodes: offering small → large)?')
    const next = await commands.run([...RUN, '--yes'])

    expect(next).toMatchObject({ code: 0 })
    expect(next.stdout).toContain(`continued cluster-rollout/prod (run ${runId})`)
    expect(machines()).toEqual(['running large', 'running large'])
    expect(bed.acts().filter((act) => act.startsWith('stop'))).toEqual(['stop w-1', 'stop w-2'])
    expect((await commands.run(['status', 'prod', '--local'])).stdout).toContain('settings of worker: offering large')
    await expectNothingLeft()
  })

  it('shows the plan on the terminal if stdout goes to a file, and says why --strict starts nothing', async () => {
    await place(bed, 'db', { kind: 'StatefulSet', on: ['w-1'], startMs: 0 })
    await addStuckBudget(bed.kube.api, 'db', 1)

    const screen = commands.screenInto('run.log', [...RUN, '--strict'])

    expect(await screen.ended, screen.everything().join('\n')).toBe(7)
    await screen.shows(/prod: resize 2 nodes.*EXPECTED TO FAIL.*the rollout did not start/s)
    expect(machines()).toEqual(['running small', 'running small'])
  })

  it('asks first, survives the end of its server, starts the machine after Ctrl-C, and can be undone', async () => {
    const screen = commands.screen(RUN)
    await waitUntil(() => screen.bytes.includes('Resize 2 nodes of prod?'), {
      for: 'the question',
      timeoutMs: 300_000,
    })
    expect(bed.acts()).toEqual([])
    screen.type('y\r')
    await untilOff()
    await screen.shows(/^Web UI, while this command runs: http:\/\/127\.[\d.]+:\d+$/m)

    screen.type('\x03')
    await waitUntil(() => screen.bytes.includes('stopping safely'), { for: 'the answer to Ctrl-C' })
    screen.type('\x03')
    const progress = async () => JSON.parse((await commands.run(['progress', 'prod', '-o', 'json'])).stdout)
    await waitUntil(async () => (await progress()).cancelRequested === 'now', { for: 'the cancel' })
    process.kill(await localServerPid(commands.folder), 'SIGKILL')
    allowResize()

    expect(await screen.ended, screen.everything().join('\n')).toBe(5)
    expect(machines()).toEqual(['running large', 'running small'])
    await expectNothingLeft()

    expect(await commands.run(['undo', '--local', '--file', 'rollout.json', '--yes'])).toMatchObject({ code: 0 })
    expect(machines()).toEqual(['running small', 'running small'])
  })
})
