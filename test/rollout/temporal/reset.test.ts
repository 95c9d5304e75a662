import type { WorkflowHandle } from '@temporalio/client'
import { beforeEach, expect, it } from 'vitest'
import { NoderollClient } from '../../../src/client/index.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { REBOOT } from '../../support/rollout/tied-pods.ts'
import { itBeforeRelease } from '../../support/run/variants.ts'
import { resetBefore } from '../../support/temporal/reset.ts'
import { stockShell } from '../../support/temporal/stock-shell.ts'
import { commandsFor, outOfService, RESIZE, rollUntilOff, stops } from './scenes.ts'

const DONE = { kind: 'completed', result: { outcome: 'done', state: 'Running' } }
const SOON = { timeout: 45_000, interval: 200 }

describeRollout('a reset of the workflow', {}, (bed) => {
  beforeEach(async () => {
    await bed.startCluster({ workers: 3 })
    await bed.startWorker()
  })

  /** w-1 is done, and w-2 is off. Then the workflow goes back to a step of w-1, and gets its signals again. */
  async function goBack(before: string, signal?: string, job: object = RESIZE): Promise<WorkflowHandle> {
    const { handle, goOn } = await rollUntilOff(bed, 2, job)
    if (signal) await handle.signal(signal)
    return resetBefore(bed.client, handle, before).finally(goOn)
  }

  async function endedRollout(): Promise<WorkflowHandle> {
    const handle = await bed.start(bed.spec(RESIZE))
    expect(await bed.endOf(handle)).toMatchObject(DONE)
    return bed.client.workflow.getHandle(handle.workflowId, (await handle.describe()).runId)
  }

  it.each([
    ['reboot', 'preflightBatch', REBOOT],
    ['resize', 'checkSpec', RESIZE],
    ['resize', 'stopMachine', RESIZE],
  ])('CKS-24 finishes a %s that goes back to %s, and stops each machine once', async (_, before, job) => {
    expect(await bed.endOf(await goBack(before, undefined, job))).toMatchObject(DONE)

    expect(await outOfService(bed)).toEqual([])
    expect(stops(bed)).toEqual(['stop w-1', 'stop w-2', 'stop w-3'])
  })

  itBeforeRelease('CKS-24 returns the stopped machine to service before it ends for a cancel', async () => {
    const end = await bed.endOf(await goBack('preflightBatch', 'cancel'))

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'cancelled', state: 'Running' } })
    expect(await outOfService(bed)).toEqual([])
    expect(stops(bed)).toEqual(['stop w-1', 'stop w-2'])
  })

  it('CKS-24 returns the stopped machine to service during a pause, also after a second reset', async () => {
    const second = await goBack('chooseNodes', 'pause')
    await expect.poll(() => outOfService(bed), SOON).toEqual([])
    await expect.poll(() => second.query('progress'), SOON).toMatchObject({ phase: 'paused' })
    expect(stops(bed)).toEqual(['stop w-1', 'stop w-2'])
    bed.beforeStep = async (name) => {
      if (name !== 'startMachine') return
      bed.beforeStep = null
      await second.signal('pause')
      await resetBefore(bed.client, second, 'startLeftMachines')
      throw new Error('this attempt is lost')
    }

    await second.signal('resume')

    await expect.poll(() => stops(bed), SOON).toContain('stop w-3')
    await expect.poll(() => outOfService(bed), SOON).toEqual([])
    const third = bed.client.workflow.getHandle(second.workflowId)
    await third.signal('resume')
    expect(await bed.endOf(third)).toMatchObject(DONE)
    expect(stops(bed)).toHaveLength(3)
  })

  it('CKS-24 starts the machine of a newer rollout, which the reset of an ended one terminates', async () => {
    const ended = await endedRollout()
    const huge = { pools: { worker: { offering: 'huge' } } }
    const { goOn } = await rollUntilOff(bed, 1, huge)

    const end = await bed.endOf(await resetBefore(bed.client, ended, 'chooseNodes').finally(goOn))

    const warnings = expect.arrayContaining([expect.stringContaining('off at the reset: w-1')])
    expect(end).toMatchObject({ type: 'LeaseLost', result: { warnings } })
    expect(await outOfService(bed)).toEqual(['w-1 cordoned'])
  })

  it('does not repeat the "done" of an old rollout whose reset terminates a newer one', async () => {
    const { workflowId, runId } = await (await endedRollout()).describe()
    const { goOn } = await rollUntilOff(bed, 1, { pools: { worker: { offering: 'huge' } } })
    const { type } = await stockShell(bed)

    await type(`temporal workflow reset -w ${workflowId} -r ${runId} --type LastWorkflowTask --reason test`).finally(
      goOn,
    )

    const end = await bed.endOf(bed.client.workflow.getHandle(workflowId))
    expect(end).toMatchObject({ type: 'LeaseLost', message: expect.stringContaining('has terminated a newer rollout') })
    expect(await outOfService(bed)).toEqual(['w-1 cordoned'])
  })

  it('explains that it cannot continue a rollout that has ended', async () => {
    const end = await bed.endOf(await resetBefore(bed.client, await endedRollout(), 'verifyHealth'))

    expect(end).toMatchObject({ type: 'LeaseLost', message: expect.stringContaining('a reset cannot continue') })
    expect(end).toMatchObject({ message: expect.not.stringMatching(/another client|fix the cause/i) })
    expect(await bed.roll(RESIZE)).toMatchObject(DONE)
    expect(stops(bed)).toHaveLength(3)
  })

  itBeforeRelease('is one rollout for watch, for a handle and for the list', async () => {
    const { handle, goOn } = await rollUntilOff(bed, 2)
    await handle.signal('pause')
    goOn()
    const { runId } = await handle.describe()
    const noderoll = new NoderollClient({ client: bed.client, taskQueue: bed.taskQueue })
    const watching = (await commandsFor(bed)).start(['watch', 'prod'])
    await watching.said('w-2 done')
    await watching.said('resume')
    const shown = watching.stdout.length

    const again = await resetBefore(bed.client, handle, 'readPlan')
    await expect.poll(() => watching.stdout.slice(shown), SOON).toContain('prod: ')
    await again.signal('resume')

    expect(await watching.ended).toMatchObject({ code: 0, stdout: expect.stringContaining('w-3 done') })
    expect(await noderoll.rollout('prod', handle.workflowId, runId).result()).toMatchObject({ outcome: 'done' })
    await expect.poll(async () => (await noderoll.listRollouts()).map((one) => one.runId), SOON).not.toContain(runId)
  })
})
