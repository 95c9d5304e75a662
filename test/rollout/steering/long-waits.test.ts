import type { WorkflowHandle } from '@temporalio/client'
import { Temporal } from 'temporal-polyfill'
import { afterAll, afterEach, beforeAll, expect, it, onTestFinished } from 'vitest'
import type { Progress } from '../../../src/core/model/progress.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { startReceiver } from '../../support/endpoints/receiver.ts'
import { isCordoned, isReady } from '../../support/rollout/batch-nodes.ts'
import { CommandBed } from '../../support/rollout/command.ts'
import { RolloutBed } from '../../support/rollout/rollout-bed.ts'
import { beforeNth } from '../../support/rollout/workloads.ts'
import { useTimeSkipping } from '../../support/run/parts.ts'
import { timelineOf, untilHold } from '../../support/steering/holds.ts'
import { startSkippingTemporal } from '../../support/temporal/skipping-server.ts'
import type { TemporalServer } from '../../support/temporal/temporal.ts'
import { waitUntil } from '../../support/wait.ts'

const pools = { worker: { offering: 'large' } }
const UNDO = { stages: [{ nodes: 1, soak: '1h' }], onSoakFailure: 'undo' as const, checkInterval: '1s' }
const timeZone = 'America/New_York'
let temporal: TemporalServer
let bed: RolloutBed

useTimeSkipping()

beforeAll(async () => {
  temporal = await startSkippingTemporal([], {
    'limit.historyCount.suggestContinueAsNew': 60,
    // If the server delays a new run after a very short one, it skips all skipped time once more.
    'history.workflowIdReuseMinimalInterval': '0s',
  })
  bed = await RolloutBed.open({ temporal })
})
afterEach(() => bed.clean())
afterAll(async () => {
  await bed.close()
  await temporal.stop()
})

/** Fills the history with signals that change nothing. */
async function untilNextRun(handle: WorkflowHandle): Promise<void> {
  const { runId } = await handle.describe()
  const isNew = async () => {
    await handle.signal('waiting')
    return (await handle.describe()).runId !== runId
  }
  await waitUntil(isNew, { for: 'continue-as-new', everyMs: 100 })
}

it('rolls in three weeks of windows, across midnight and a change of the clocks, with a bounded history', async () => {
  await bed.startCluster({ workers: 5 })
  await bed.startWorker()
  const now = Temporal.Now.zonedDateTimeISO(timeZone)
  const change = now.add({ days: 14 }).getTimeZoneTransition('next') ?? now
  const saturday = (weeks: number): string =>
    change
      .toPlainDate()
      .add({ days: weeks * 7 - 1 })
      .toString()
  const sunday = change.toPlainDate().toString()
  const windows = [{ days: ['Sat'], start: '23:00', duration: '4h', timeZone, except: [saturday(1)] }]
  const stages = [
    // This soak ends on the Wednesday before the first window of the test.
    { nodes: 1, ignoreWindows: true, soak: `${Math.round(now.until(change).total('hours')) - 11 * 24}h` },
    { nodes: 1, soak: '190m' },
    { nodes: 1, soak: '90m' },
    { nodes: 1, soak: '100m' },
  ]
  const spec = bed.spec({ pools, windows, stages, nodeDuration: '1h', checkInterval: '30d' })
  const estimates: (string | null)[] = []
  const cordoned = new Set<number>()
  bed.beforeStep = async (name) => {
    if (name === 'chooseNodes') cordoned.add((await bed.nodes()).filter(isCordoned).length)
    if (name === 'stopMachine') estimates.push((await handle.query<Progress>('progress')).expectedEnd)
  }

  const handle = await bed.startType('clusterRollout', spec, undefined, bed.skipping)
  const end = await bed.endOf(handle)

  const { timesOf, eventsPerRun } = await timelineOf(bed.client, handle)
  const localHour = (ms: number): string => new Date(ms).toLocaleString('sv', { timeZone }).slice(0, 13)
  expect(end).toMatchObject({ kind: 'completed', result: { done: { count: 5 } } })
  expect(timesOf('cordonNodes').slice(1).map(localHour)).toEqual([
    `${saturday(-1)} 23`,
    `${saturday(0)} 23`,
    `${sunday} 00`,
    `${saturday(2)} 23`,
  ])
  expect(localHour(Date.parse(estimates[1] ?? '') - 3_600_000)).toBe(`${saturday(2)} 23`)
  expect([...cordoned]).toEqual([0])
  expect(eventsPerRun.reduce((sum, events) => sum + events)).toBeLessThan(1000)
  expect(eventsPerRun.length).toBeGreaterThan(3)
})

it('keeps its history short during a soak with many checks', async () => {
  await bed.startCluster({ workers: 1 })
  await bed.startWorker()
  const handle = await bed.startType(
    'clusterRollout',
    bed.spec({ pools, stages: [{ soak: '100m' }], checkInterval: '10m' }),
    undefined,
    bed.skipping,
  )

  expect(await bed.endOf(handle)).toMatchObject({ kind: 'completed' })

  const { eventsPerRun } = await timelineOf(bed.client, handle)
  expect(eventsPerRun.length).toBeGreaterThan(2)
  expect(Math.max(...eventsPerRun)).toBeLessThan(200)
})

it('keeps a question, its approval and a soak through a worker crash and continue-as-new', async () => {
  const commands = await CommandBed.open({ TEMPORAL_ADDRESS: bed.address })
  onTestFinished(() => commands.close())
  await bed.startCluster({ workers: 2 })
  const worker = await bed.startWorkerProcess()
  const stages = [{ nodes: 1, approval: true, approvalTimeout: '1d', soak: '1d' }]
  const handle = await bed.start(bed.spec({ pools, stages, checkInterval: '1d' }))
  const question = await untilHold(handle, 'approval')
  await untilNextRun(handle)
  expect(await untilHold(handle, 'approval')).toEqual(question)
  expect(JSON.stringify(await handle.query('__temporal_workflow_metadata'))).toContain('update execute --name approve')

  await handle.signal('pause')
  const stale = await commands.run(['approve', 'prod', 'worker/1/00000000'])
  const given = await commands.run(['approve', 'prod', '--by', 'CHG-7'])
  worker.kill()
  await bed.startWorker()
  await untilNextRun(handle)
  expect([stale.code, given.stdout, bed.acts()]).toEqual([3, `CHG-7 approved stage ${question.stage} of prod\n`, []])

  await handle.signal('resume')
  const soak = await untilHold(handle, 'soak')
  await untilNextRun(handle)
  expect(await untilHold(handle, 'soak')).toEqual(soak)
  expect((await handle.query<Progress>('progress')).waitsFor.join()).toMatch(
    /^stage 1 of pool worker soaks until \S+ \S+Z; end the rollout with: noderoll cancel prod$/,
  )
  const update = ['workflow', 'update', 'execute', '--workflow-id', handle.workflowId, '--name', 'approve', '--input']
  const again = await commands.runProgram(temporal.cli, [
    ...update,
    JSON.stringify({ stage: question.stage, by: 'ops' }),
  ])
  expect(again).toMatchObject({ code: 0, stdout: expect.stringContaining('CHG-7') })

  await handle.signal('cancel')
  expect(await bed.endOf(handle)).toMatchObject({
    result: { outcome: 'cancelled', done: { count: 1 }, approvals: [{ stage: question.stage, by: 'CHG-7' }] },
  })
})

it('undoes a canary that fails in its soak, across continue-as-new', async () => {
  const { cloud, kubelets } = await bed.startCluster({ workers: 2 })
  await bed.startWorker()
  beforeNth(bed, 'checkSoak', 1, async () => {
    kubelets.script('w-1', { neverReady: true })
    cloud.onRequest({ call: 'start' }, () => kubelets.script('w-1', { neverReady: false }))
    await waitUntil(async () => !isReady(await bed.node('w-1')), { for: 'w-1 to fail' })
  })

  const end = await bed.roll({ pools, ...UNDO })

  const canary = { names: ['w-1'] }
  expect(end).toMatchObject({ type: 'SoakFailed', result: { done: canary, undone: canary, state: 'Running' } })
  expect(JSON.stringify(end)).toContain('the changed nodes run with them again')
  expect(bed.acts().filter((act) => act.startsWith('stop'))).toEqual(['stop w-1', 'stop w-1'])
  expect([cloud.machine('w-1').offering, await bed.leaseHolder()]).toEqual(['small', null])
})

it('replaces the canary of a scale set again if a gate fails in its soak', async () => {
  const receiver = await startReceiver()
  onTestFinished(() => receiver.close())
  let errors = 0
  receiver.answer = () => ({
    status: 200,
    body: { status: 'success', data: { resultType: 'scalar', result: [0, `${errors}`] } },
  })
  const azure = new ScaleSetBed(bed)
  await azure.startScaleSets({ workers: { capacity: 2 } })
  const sizes = () => azure.nodeNames().map((name) => bed.cluster.cloud.machine(name).offering)
  const before = sizes()
  bed.access = { ...bed.access, namedEndpoints: { main: receiver.prometheus } }
  await bed.startWorker()
  beforeNth(bed, 'removeMachine', 1, async () => errors++)
  const worker = {
    offering: 'Standard_D4s_v3',
    maxSurge: 2,
  }
  const gates = [{ name: 'errors', endpoint: 'main', query: 'errors', max: 0 }]

  const end = await bed.endOf(await bed.start(azure.spec({ pools: { worker }, gates, ...UNDO })))

  expect(end).toMatchObject({
    type: 'SoakFailed',
    result: { done: { count: 1 }, undone: { count: 1 }, state: 'Running' },
  })
  expect(sizes()).toEqual(before)
})
