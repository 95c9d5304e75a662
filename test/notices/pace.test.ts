import { expect, it } from 'vitest'
import { NoticeBed, VM } from '../support/notices/notice-bed.js'
import { describeRollout } from '../support/rollout/describe-rollout.js'
import { fewestAvailable, place } from '../support/rollout/placed-pods.js'

describeRollout('the pace of a drain for a notice', {}, (bed) => {
  const azure = new NoticeBed(bed)

  async function drainTwoReplicas(starts: { readonly startMs?: number }): Promise<number> {
    await azure.startAzure()
    await place(bed, 'web', { on: [azure.nodeName, azure.nodeName], ...starts })
    const fewest = await fewestAvailable(bed, 'web')
    await Promise.all([azure.agents.start(VM), azure.startWorker()])

    const event = azure.events.raise('Reboot', [VM])
    await azure.untilStarted(event)

    expect(await azure.end(event)).toMatchObject({ kind: 'completed', result: { drain: 'drained' } })
    expect(azure.podsAtApprovals).toEqual([[]])
    return fewest()
  }

  it('keeps one of two replicas available', async () => {
    expect(await drainTwoReplicas({ startMs: 300 })).toBe(1)
  })

  it('ends two minutes before the event if a successor does not become Ready', async () => {
    bed.beforeStep = async (activity, job) => {
      if (activity === 'drainAnnouncedNode') Object.assign(job, { endsAtMs: Date.now() + 123_000 })
    }

    expect(await drainTwoReplicas({})).toBe(0)
  })
})
