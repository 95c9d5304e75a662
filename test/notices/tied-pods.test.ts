import { expect, it } from 'vitest'
import { NoticeBed, VM } from '../support/notices/notice-bed.ts'
import { describeRollout } from '../support/rollout/describe-rollout.ts'
import { fewestAvailable } from '../support/rollout/placed-pods.ts'
import { placeApplication, placeDatabase } from '../support/rollout/tied-pods.ts'
import { waitUntil } from '../support/wait.ts'

describeRollout('a notice for a node with a tied pod', {}, (bed) => {
  const azure = new NoticeBed(bed)

  async function start(): Promise<void> {
    await azure.startAzure()
    await placeDatabase(bed, azure.nodeName)
    await placeApplication(bed, [azure.nodeName, azure.nodeName])
    await azure.agents.start(VM)
    await azure.startWorker()
  }

  it('moves the application before it evicts the database', async () => {
    await start()
    const fewest = await fewestAvailable(bed, 'web')

    await azure.untilStarted(azure.events.raise('Reboot', [VM]))

    expect([azure.podsAtApprovals, fewest()]).toEqual([[[]], 1])
  })

  it('keeps the database running while an event that it cannot approve is far away', async () => {
    await start()
    const fewest = await fewestAvailable(bed, 'db')

    const event = azure.events.raise('Reboot', [VM, 'workers_0'])
    await waitUntil(async () => !(await azure.pods()).includes('web'), { for: 'the move of web' })
    await azure.untilAgentHasActed()

    expect(await azure.end(event)).toMatchObject({ result: { drain: 'withdrawn' } })
    expect(fewest()).toBe(1)
  })

  it('evicts the database two minutes before such an event', async () => {
    await start()

    await azure.untilStep(azure.events.raise('Reboot', [VM, 'workers_0'], 128), 'awaitNoticeEnd')

    expect(await azure.pods()).toEqual([])
  })
})
