import { readFile } from 'node:fs/promises'
import { expect, it, onTestFinished } from 'vitest'
import { NoderollClient } from '../../../src/client/noderoll-client.ts'
import { CommandBed } from '../../support/rollout/command.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { untilHold } from '../../support/steering/holds.ts'
import { waitUntil } from '../../support/wait.ts'

async function documentedArguments(taskQueue: string): Promise<string[]> {
  const page = await readFile(new URL('../../../docs/temporal.md', import.meta.url), 'utf8')
  const line = /^temporal (schedule create[^`]+)/m.exec(page)?.[1] ?? ''
  const words =
    line
      .replace('prod-eu', 'prod')
      .replace('noderoll', taskQueue)
      .match(/'[^']*'|[^\s\\]+/g) ?? []
  return words.map((word) => word.replaceAll("'", ''))
}

describeRollout('the weekly Schedule of the documentation', {}, (bed) => {
  it('reboots the nodes each time, locks the cluster, and is found by the name of the cluster', async () => {
    const commands = await CommandBed.open({ TEMPORAL_ADDRESS: bed.address, TEMPORAL_NAMESPACE: bed.namespace })
    onTestFinished(() => commands.close())
    const noderoll = new NoderollClient(bed)
    await bed.startCluster({ workers: 1 })
    await bed.startWorker()
    const reboot = { pools: { worker: {} }, reboot: true }
    await commands.file('reboot.json', bed.spec({ ...reboot, stages: [{ approval: true }] }))
    // The Schedule is paused, so that a test on a Saturday night starts no third rollout.
    const create = [...(await documentedArguments(bed.taskQueue)), '--paused']
    expect(await commands.runProgram(bed.temporalCli ?? 'temporal', create)).toMatchObject({ code: 0 })
    const schedule = bed.client.schedule.getHandle('weekly-reboot')
    const bootIds = new Set([(await bed.node('w-1')).status.nodeInfo.bootID])
    let lastStage = 'none'

    for (const week of [0, 1]) {
      await schedule.trigger('BUFFER_ONE')
      const { action, takenAt } = await waitUntil(async () => (await schedule.describe()).info.recentActions[week], {
        for: 'a start',
      })
      const { workflowId } = action.workflow
      const isFound = async () => (await noderoll.findRollout('prod')).workflowId === workflowId
      await bed.workflows.add(bed.client, workflowId)
      const { stage = '' } = await untilHold(bed.client.workflow.getHandle(workflowId), 'approval')
      await waitUntil(isFound, { for: 'the running rollout' })
      expect(await bed.roll(reboot)).toMatchObject({ type: 'ClusterBusy' })
      const rollout = await noderoll.findRollout('prod')
      await expect(rollout.approve({ stage: lastStage, by: 'ops' })).rejects.toThrow('another rollout')
      lastStage = (await rollout.approve({ stage, by: 'ops' })).stage
      expect(await rollout.result()).toMatchObject({ outcome: 'done', done: { count: 1 } })
      await waitUntil(isFound, { for: 'the ended rollout' })
      await waitUntil(() => Date.now() > takenAt.getTime() + 1000, { for: 'a new time in the workflow id' })
      bootIds.add((await bed.node('w-1')).status.nodeInfo.bootID)
    }

    const [next] = (await schedule.describe()).spec.calendars ?? []
    await schedule.delete()
    expect(bootIds.size).toBe(3)
    expect(next).toMatchObject({ dayOfWeek: [{ start: 'SATURDAY' }], hour: [{ start: 22 }] })
  })
})
