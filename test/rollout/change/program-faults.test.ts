import { copyFile, rm, symlink, writeFile } from 'node:fs/promises'
import { expect, it, onTestFinished } from 'vitest'
import { parse } from 'yaml'
import type { PlanReport } from '../../../src/api/activities.ts'
import type { Progress } from '../../../src/core/model/progress.ts'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import { withSentences } from '../../support/plan-sentences.ts'
import { CommandBed } from '../../support/rollout/command.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { installDriver } from '../../support/rollout/own-driver.ts'
import { commandsFor } from '../../support/rollout/run-commands.ts'
import { stockShell } from '../../support/temporal/stock-shell.ts'
import { waitUntil } from '../../support/wait.ts'

const DONE = { kind: 'completed', result: { outcome: 'done' } }
const MACHINES =
  "(await (await fetch(url + '/clusters/prod/machines')).json()).machines.filter((one) => !id || one.id === id)"
const WHILE_FLAGGED = "(await import('node:fs')).existsSync(process.argv[1] + '.flag')"

describeRollout('a rollout through a program', {}, (bed) => {
  async function start(fault: string): Promise<string> {
    await bed.startCluster({ workers: 2 })
    const program = await installDriver(bed, fault)
    await writeFile(`${program}.flag`, '')
    bed.access = { ...bed.access, programs: [program, `${program}.link`] }
    await bed.startWorker()
    return program
  }

  function specOf(program: string, more: Partial<RolloutRequest> = {}): RolloutRequest {
    const machines = { provider: 'program', program }
    return bed.spec({
      machines,
      pools: { worker: { offering: 'large' } },
      nodes: ['w-1'],
      batchTimeout: '5m',
      machineTimeout: '3m',
      ...more,
    })
  }

  it('shows why a start is retried in the query, the terminal and the Web UI, once and without stderr', async () => {
    const program = await start(`if (verb === 'start' && ${WHILE_FLAGGED}) throw new Error('42-secret')`)
    const commands = await CommandBed.open({ TEMPORAL_ADDRESS: bed.address, TEMPORAL_NAMESPACE: bed.namespace })
    onTestFinished(() => commands.close())
    const handle = await bed.start(specOf(program))

    await waitUntil(
      async () => (await handle.query<Progress>('progress')).nodes[0]?.waitsFor.join().includes('exit code 1') === true,
      { for: 'the error' },
    )
    await commands.start(['watch', 'prod']).said(/w-1.*exit code 1/)
    const details = await (await stockShell(bed)).type('temporal workflow metadata --workflow-id cluster-rollout/prod')
    await rm(`${program}.flag`)

    expect(details).toMatch(/w-1.*exit code 1/)
    expect(await bed.endOf(handle)).toMatchObject(DONE)
    const events = (await handle.fetchHistory()).events ?? []
    const signals = events.map((one) => `${one.workflowExecutionSignaledEventAttributes?.input?.payloads?.[0]?.data}`)
    expect(signals.filter((text) => text.includes('exit code 1'))).toHaveLength(1)
    expect(JSON.stringify([signals, events])).not.toContain('42-secret')
  })

  it('resizes a node that has the UUID of its machine, but spells the providerID in another way', async () => {
    await bed.startCluster({ workers: 1 })
    const { status } = await bed.kube.api.ok('GET', '/api/v1/nodes/w-1')
    const ids = `providerId: 'other:///w-1', systemUuid: '${status.nodeInfo.systemUUID}'`
    const program = await installDriver(
      bed,
      `if (verb === 'describe') return { machines: ${MACHINES}.map((one) => ({ ...one, busy: one.operation, ${ids} })) }`,
    )
    await bed.startWorker()

    expect(await bed.endOf(await bed.start(specOf(program)))).toMatchObject(DONE)
    expect(bed.cluster.machines).toMatchObject([{ offering: 'large', power: 'running' }])
  })

  it('warns of a node of Cluster API, unless the plan leaves it out', async () => {
    const program = await start('')
    const annotations = { 'cluster.x-k8s.io/machine': 'prod-md-0-x7k2p' }
    await bed.kube.api.ok('PATCH', '/api/v1/nodes/w-1', { metadata: { annotations } })
    const plan = async (more: Partial<RolloutRequest>): Promise<PlanReport> =>
      (await bed.startType('planRollout', specOf(program, { nodes: undefined, ...more }))).result()

    expect(withSentences(await plan({}))).toMatchObject({
      refusals: [],
      warnings: [expect.stringMatching(/^Cluster API manages w-1 /)],
    })
    expect(JSON.stringify(await plan({ skipNodes: ['w-1'] }))).not.toContain('Cluster API')
  })

  it('gets its targets from init, but no password', async () => {
    const program = await start('')
    const commands = await commandsFor({}, { KUBECONFIG: await bed.kube.kubeconfigFile('noderoll') })
    const init = ['init', '--file', '-', '--program', program, '--target']

    expect(parse((await commands.run([...init, 'one', 'two'])).stdout).machines.targets).toEqual(['one', 'two'])
    expect(await commands.run([...init, 'https://a:42-secret@one'])).toMatchObject({
      code: 2,
      stderr: expect.not.stringContaining('42-secret'),
    })
  })

  it('falls back to the next size if a start fails after its verb has returned', async () => {
    const program = await start(`const machines = ${MACHINES}
      if (id && machines[0].offering === 'huge' && verb !== 'resize')
        return { machines, operation: 'task-1', operationError: { kind: 'noCapacity', message: 'full' } }`)

    expect(await bed.roll(specOf(program, { pools: { worker: { offering: ['huge', 'large'] } } }))).toMatchObject(DONE)
    expect(bed.cluster.cloud.machine('w-1')).toMatchObject({ offering: 'large', power: 'running' })
  })

  it('starts the machine after an update has replaced the file behind the link, as in a ConfigMap', async () => {
    const program = await start('')
    await symlink(program, `${program}.link`)
    bed.beforeStep = async (name) => {
      if (name !== 'startMachine') return
      bed.beforeStep = null
      await copyFile(program, `${program}.2.mjs`)
      await Promise.all([rm(program), rm(`${program}.link`)])
      await symlink(`${program}.2.mjs`, `${program}.link`)
    }

    expect(await bed.roll(specOf(`${program}.link`))).toMatchObject(DONE)
    expect(bed.cluster.cloud.machine('w-1')).toMatchObject({ offering: 'large', power: 'running' })
  })

  it('keeps the listed program if a link in the spec changes later', async () => {
    const program = await start('')
    await symlink(program, `${program}.unlisted`)
    bed.beforeStep = (name) => (name === 'stopMachine' ? rm(`${program}.unlisted`, { force: true }) : Promise.resolve())

    expect(await bed.roll(specOf(`${program}.unlisted`))).toMatchObject(DONE)
  })

  it('resizes the next node during a backup, and then the busy one', async () => {
    const program = await start(`if (verb === 'describe' && ${WHILE_FLAGGED})
      return { machines: ${MACHINES}.map((one) => ({ ...one, busy: one.name === 'w-1' ? 'backup' : one.operation })) }`)
    const handle = await bed.start(specOf(program, { nodes: ['w-1', 'w-2'], preflight: { timeout: '2m' } }))

    await waitUntil(async () => (await handle.query<Progress>('progress')).done.count === 1, { for: 'the first node' })
    await rm(`${program}.flag`)

    expect(await bed.endOf(handle)).toMatchObject(DONE)
    expect(bed.acts().filter((act) => act.startsWith('stop'))).toEqual(['stop w-2', 'stop w-1'])
  })

  it('counts no node as current whose size is only pending', async () => {
    const program = await start(
      `return { machines: ${MACHINES}.map((one) => ({ ...one, offering: 'large', memoryMiB: 8192 })) }`,
    )

    expect(await bed.roll(specOf(program))).toMatchObject({
      result: {
        account: { current: 0, missed: { names: ['w-1', 'w-2'] } },
        warnings: expect.arrayContaining([
          expect.stringContaining('noderoll start --file SPEC --reboot --node w-1 --node w-2'),
        ]),
      },
    })
  })
})
