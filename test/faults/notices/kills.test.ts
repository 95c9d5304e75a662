import { afterEach, expect, it, vi } from 'vitest'
import { NoticeBed, VM } from '../../support/notices/notice-bed.ts'
import { expectAsFound, found } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { WorkerPods } from '../../support/rollout/worker-pods.ts'
import { compiled } from '../../support/run/compiled.ts'
import { waitUntil } from '../../support/wait.ts'

describeRollout('a notice and kill -9', {}, (bed) => {
  const azure = new NoticeBed(bed)
  const RESULT = { drain: 'drained', node: 'inService' }
  afterEach(() => void vi.unstubAllEnvs())

  async function start(): Promise<void> {
    await azure.startAzure()
    await azure.deploy('web', { graceSeconds: 1 })
    vi.stubEnv('NOTICES', JSON.stringify(azure.settings()))
  }

  it('survives the end of the worker in each step', async () => {
    await start()
    await azure.agents.start(VM)
    const before = await found(bed)
    const event = azure.events.raise('Reboot', [VM])
    const killIn = async (activity: string, phase: 'before' | 'in' | 'after' = 'after'): Promise<void> => {
      const worker = await bed.startWorkerProcess(bed.namespace, { killPoint: { activity, phase, afterMs: 300 } })
      expect(await worker.exited()).toBe('SIGKILL')
    }

    await killIn('cordonAnnouncedNode')
    const handle = await azure.workflowOf(event)
    await killIn('drainAnnouncedNode', 'in')
    expect(azure.events.approved.size).toBe(0)
    await killIn('approveNotice')
    await azure.untilStarted(event)
    await killIn('awaitNoticeEnd', 'in')
    azure.events.end(event)
    await killIn('verifyAnnouncedNode')
    expect((await azure.node()).unschedulable).toBe(true)
    await killIn('uncordonAnnouncedNode')
    await bed.startWorkerProcess()

    expect(await handle.result()).toEqual(RESULT)
    expect(azure.podsAtApprovals).toEqual([[]])
    await expectAsFound(bed, before)
  })

  it('survives the end of the agent before each step, and in its approval', async () => {
    await start()
    const [before, command] = [await found(bed), await compiled('src/cli/main.ts')]
    let agent = azure.agents.startProcess(VM, command)
    const restart = async (): Promise<void> => {
      agent = agent.then((old) => old.end('SIGKILL')).then(() => azure.agents.startProcess(VM, command))
      await agent
    }
    bed.beforeStep = restart
    const { beforeApproval } = azure.events
    azure.events.beforeApproval = async () => {
      azure.events.beforeApproval = beforeApproval
      await restart()
      throw new Error('the first approval is lost')
    }
    await azure.startWorker()

    const event = azure.events.raise('Reboot', [VM])
    await azure.untilStarted(event)

    expect(await azure.end(event)).toMatchObject({ result: RESULT })
    expect([azure.events.approved.size, azure.podsAtApprovals.flat()]).toEqual([1, []])
    await expectAsFound(bed, before)
    expect(await (await agent).end('SIGTERM')).toBe(0)
  })

  it('drains the node of the only worker, whose successor continues', async () => {
    await start()
    await azure.deploy('noderoll', { on: {}, preferred: azure.nodeName })
    await azure.agents.start(VM)
    const workers = await WorkerPods.start(bed, 'noderoll')
    try {
      const event = azure.events.raise('Reboot', [VM])
      await azure.workflowOf(event)
      await waitUntil(() => workers.startedOn.length === 2, { for: 'the next worker' })
      await azure.untilStarted(event)

      expect(await azure.end(event)).toMatchObject({ result: RESULT })
      expect([workers.killedOn, azure.podsAtApprovals]).toEqual([[azure.nodeName], [[]]])
    } finally {
      await workers.stop()
    }
  })
})
