import { expect, it } from 'vitest'
import { NoticeBed, VM } from '../support/notices/notice-bed.ts'
import { addBalancedService, isExcluded } from '../support/rollout/balanced-service.ts'
import { cordon, expectAsFound, found } from '../support/rollout/batch-nodes.ts'
import { addBarePod, addBudget, BUDGETS, evictions, podsOf } from '../support/rollout/batch-pods.ts'
import { describeRollout } from '../support/rollout/describe-rollout.ts'
import { beforeNth } from '../support/rollout/workloads.ts'
import { waitUntil } from '../support/wait.ts'

describeRollout('the drain for a notice', {}, (bed) => {
  const azure = new NoticeBed(bed)

  it('respects a budget that blocks past the deadline, approves nothing, and uncordons after the event', async () => {
    await azure.start()
    await addBudget(bed.kube.api, 'web', 1)
    const [before, since] = [await found(bed), await bed.kube.audit.mark()]
    const event = azure.events.raise('Reboot', [VM])
    // Shorten only the time that the drain sees, so that a slow machine cannot miss the whole notice.
    bed.beforeStep = async (activity, job) => {
      if (activity === 'drainAnnouncedNode') Object.assign(job, { endsAtMs: Date.now() + 2_000 })
    }
    await azure.untilStep(event, 'awaitNoticeEnd')
    await azure.untilAgentHasActed()

    event.notBeforeMs = Date.now()
    await azure.untilStarted(event)

    const message = expect.stringContaining(`(the Reboot of ${azure.nodeName}), pod default/web-`)
    expect(await azure.end(event)).toMatchObject({ kind: 'failed', type: 'DrainBlocked', message })
    expect(new Set((await evictions(bed.kube, since)).map(({ code }) => code))).toEqual(new Set([429]))
    expect(azure.events.approved.size).toBe(0)
    await expectAsFound(bed, before)
  })

  it('keeps a blocked ingress in its load balancer while there is time, and removes the node before the approval', async () => {
    const { api, audit } = bed.kube
    await azure.start()
    await addBudget(api, 'web', 1)
    await addBalancedService(api, 'web', 'Local')
    const [before, since] = [await found(bed), await audit.mark()]
    const event = azure.events.raise('Reboot', [VM])
    await waitUntil(async () => (await evictions(bed.kube, since)).length > 0, { for: 'a refused eviction' })
    expect(await isExcluded(api, azure.nodeName)).toBe(false)

    await api.ok('DELETE', `${BUDGETS}/web`)
    await azure.untilStarted(event)

    expect(await isExcluded(api, azure.nodeName)).toBe(true)
    expect(await azure.end(event)).toMatchObject({ kind: 'completed' })
    await expectAsFound(bed, before)
  })

  it('evicts the other pods if a pod without a controller must stay, and keeps a foreign cordon', async () => {
    await azure.start()
    await addBarePod(bed.kube.api, 'debug', azure.nodeName)
    await cordon(bed, azure.nodeName)
    const before = await found(bed)
    const event = azure.events.raise('Reboot', [VM])
    await azure.untilStep(event, 'awaitNoticeEnd')
    expect(await isExcluded(bed.kube.api, azure.nodeName)).toBe(true)

    expect(await azure.end(event)).toMatchObject({ type: 'DrainRefused', result: { node: 'cordoned' } })
    expect([await azure.pods(), azure.events.approved.size]).toEqual([['debug'], 0])
    expect(await found(bed)).toEqual(before)
  })

  it('shortens grace periods for a Spot eviction, and fails if the machine ends before its pods', async () => {
    await azure.start({ graceSeconds: 3_600 })
    azure.events.evictionPolicy = 'Delete'
    const event = azure.events.raise('Preempt', [VM], 300)
    const handle = await azure.workflowOf(event)

    const graces = async () => (await podsOf(bed.kube.api, 'web')).map((pod) => pod.metadata.deletionGracePeriodSeconds)
    expect(await waitUntil(async () => (await graces()).find(Boolean), { for: 'the eviction' })).toBeLessThan(300)
    event.notBeforeMs = Date.now()

    expect(await bed.endOf(handle)).toMatchObject({ type: 'DrainBlocked', result: { node: 'deleted' } })
  })

  it('completes after a Spot eviction that keeps the VM, and uncordons the node when the VM runs again', async () => {
    await azure.start()
    const before = await found(bed)

    const handle = await azure.evict()

    expect(await handle.result()).toEqual({ drain: 'drained', node: 'stopped' })
    const { unschedulable, announcedBy } = await azure.node()
    expect([unschedulable, announcedBy]).toEqual([true, undefined])

    azure.arm.change(VM, (vm) => Object.assign(vm, { power: 'running' }))
    await expectAsFound(bed, before)
  })

  it('drains again if a pod arrives between the drain and the approval', async () => {
    await azure.start()
    azure.events.evictionPolicy = 'Delete'
    beforeNth(bed, 'approveNotice', 1, () => addBarePod(bed.kube.api, 'late', azure.nodeName))

    const handle = await azure.workflowOf(azure.events.raise('Preempt', [VM]))

    expect(await handle.result()).toEqual({
      drain: 'drained',
      node: 'deleted',
      lost: { data: [], pods: ['default/late'] },
    })
    expect(azure.podsAtApprovals).toEqual([[]])
  })

  it('approves the reboot of a control node only when etcd can lose it', async () => {
    await azure.startAzure(3)
    await Promise.all([azure.agents.start('c-1'), azure.startWorker()])
    azure.arm.nodes.scriptEtcd('c-2', { healthy: false })
    const event = azure.events.raise('Reboot', ['c-1'])
    await azure.untilStep(event, 'approveNotice', 'c-1')
    await azure.untilAgentHasActed()
    expect(azure.events.approved.size).toBe(0)

    azure.arm.nodes.scriptEtcd('c-2', { healthy: true })
    await azure.untilStarted(event)

    expect(await azure.end(event, 'c-1')).toMatchObject({ result: { drain: 'drained', node: 'inService' } })
  })
})
