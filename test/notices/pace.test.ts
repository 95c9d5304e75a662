import { expect, it } from 'vitest'
import { NoticeBed, VM } from '../support/notices/notice-bed.ts'
import { PODS } from '../support/rollout/batch-pods.ts'
import { describeRollout } from '../support/rollout/describe-rollout.ts'
import { fewestAvailable, place } from '../support/rollout/placed-pods.ts'
import { waitUntil } from '../support/wait.ts'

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

  it('keeps the limit if one event names two VMs', async () => {
    await azure.startAzure()
    azure.arm.scaleSets.change('workers', { capacity: 3 })
    await waitUntil(async () => (await bed.nodes()).length === 3, { for: 'a third node' })
    const vms = ['workers_0', 'workers_1']
    const nodes = vms.map((vm) => azure.events.nodeOf(vm))
    await place(bed, 'web', { on: nodes, startMs: 1_000 })
    await place(bed, 'api', { on: [...nodes, ...nodes], startMs: 1_000 })
    const fewest = [await fewestAvailable(bed, 'web'), await fewestAvailable(bed, 'api')]
    await Promise.all([...vms.map((vm) => azure.agents.start(vm)), azure.startWorker()])

    const event = azure.events.raise('Reboot', vms)
    for (const node of nodes) await azure.workflowOf(event, node)
    const areEmpty = async () => (await bed.kube.api.list(PODS)).every(({ spec }) => !nodes.includes(spec.nodeName))
    await waitUntil(areEmpty, { for: 'both drains', timeoutMs: 120_000 })

    expect(fewest.map((count) => count())).toEqual([1, 3])
  })

  it('ends two minutes before the event if a successor does not become Ready', async () => {
    bed.beforeStep = async (activity, job) => {
      if (activity === 'drainAnnouncedNode') Object.assign(job, { endsAtMs: Date.now() + 123_000 })
    }

    expect(await drainTwoReplicas({})).toBe(0)
  })
})
