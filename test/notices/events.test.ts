import { expect, it, onTestFinished } from 'vitest'
import { NoderollClient } from '../../src/client/index.ts'
import { startReceiver } from '../support/endpoints/receiver.ts'
import { NoticeBed, VM } from '../support/notices/notice-bed.ts'
import { expectAsFound, found, patchNode, untilEvent } from '../support/rollout/batch-nodes.ts'
import { addBudget, BUDGETS } from '../support/rollout/batch-pods.ts'
import { describeRollout } from '../support/rollout/describe-rollout.ts'
import { beforeNth } from '../support/rollout/workloads.ts'
import { waitUntil } from '../support/wait.ts'

describeRollout('the events that Azure announces', {}, (bed) => {
  const azure = new NoticeBed(bed)

  it('drains an instance that another client deletes, and then approves the deletion', async () => {
    // Earlier files leave rollouts of `prod` that skipped time. They end in the future, so they fill its list.
    const cluster = 'listed'
    await azure.start({ replicas: 2 }, { cluster })

    azure.arm.scaleSets.deleteInstances('workers', [1])
    const handle = await azure.workflowOf({ id: azure.arm.vm(VM).operation ?? '' })

    expect(await handle.result()).toEqual({ drain: 'drained', node: 'deleted' })
    expect((await handle.describe()).memo).toEqual({ cluster, node: azure.nodeName, type: 'Terminate' })
    expect(azure.podsAtApprovals).toEqual([[]])
    expect(azure.arm.log.all()).toEqual([])
    const noderoll = new NoderollClient({ client: bed.client, taskQueue: bed.taskQueue })
    const listed = async () => (await noderoll.listRollouts({ cluster })).find(({ endedAt }) => endedAt)
    expect(await waitUntil(listed, { for: 'the list' })).toMatchObject({
      kind: 'notice',
      workflowId: handle.workflowId,
      cluster,
      outcome: 'done',
    })
  })

  it("only reports a freeze, an unknown type and an event in 7 days, and ignores another VM's event", async () => {
    await azure.start()
    const before = await found(bed)
    azure.events.raise('Reboot', ['workers_12'])
    const far = azure.events.raise('Redeploy', [VM], 7 * 86_400)

    for (const event of ['Freeze', 'Hibernate'].map((type) => azure.events.raise(type, [VM])))
      expect(await (await azure.workflowOf(event)).result()).toEqual({ drain: 'notNeeded', node: 'unchanged' })
    await untilEvent(bed, azure.nodeName, 'NoderollNotice')

    const { notices, ready } = await azure.node()
    expect(notices?.map(({ type, phase }) => `${type} ${phase}`)).toEqual([
      'Redeploy later',
      'Freeze due',
      'Hibernate due',
    ])
    expect([ready, await azure.pods()]).toEqual(['ready', ['web']])
    await expectAsFound(bed, before)

    far.notBeforeMs = Date.now() + 900_000
    await azure.untilStarted(far)
    expect(await azure.end(far)).toMatchObject({ result: { drain: 'drained', node: 'inService' } })
    expect([...azure.events.approved]).toEqual([far.id])
  })

  it('CKS-13 approves no event of a worker node with an etcd member, without a check of the quorum', async () => {
    await azure.start({}, { etcd: undefined })
    const [nodeName, component] = ['workers000000', 'kube-apiserver']
    await patchNode(bed, nodeName, { metadata: { labels: { 'node-role.kubernetes.io/control-plane': '' } } })
    const command = [component, `--etcd-servers=https://${azure.nodeName}:2379`]
    await bed.kube.api.ok('POST', '/api/v1/namespaces/kube-system/pods', {
      metadata: {
        name: component,
        labels: { component, tier: 'control-plane' },
        annotations: { 'kubernetes.io/config.mirror': 'x' },
      },
      spec: { nodeName, containers: [{ name: component, image: component, command }] },
    })

    const event = azure.events.raise('Reboot', [VM])
    await azure.untilStep(event, 'awaitNoticeEnd')

    expect(await azure.end(event)).toMatchObject({ result: { whyNotApproved: expect.stringContaining('quorum') } })
    expect(azure.events.approved.size).toBe(0)
  })

  it('never approves a shared event, and keeps the cordon after failed and empty reads', async () => {
    await azure.start({ on: {}, preferred: 'workers000001' })
    const event = azure.events.raise('Reboot', [VM, 'workers_0'])
    await azure.untilStep(event, 'awaitNoticeEnd')
    await azure.untilAgentHasActed()

    for (const fault of [
      { status: 200, body: '' },
      { status: 429, body: '{"Events":[]}' },
    ]) {
      azure.events.fault = fault
      await azure.untilAgentHasActed()
      expect(await azure.node()).toMatchObject({ unschedulable: true, notices: [{ id: event.id }] })
    }

    expect([await azure.pods(), azure.events.approved.size]).toEqual([[], 0])
    azure.events.fault = null
    const result = { whyNotApproved: 'the event also affects other machines', node: 'inService' }
    expect(await azure.end(event)).toMatchObject({ result })
  })

  it('uncordons after the last of two events, even if the boot id stays the same', async () => {
    await azure.start()
    const [before, { bootId }] = [await found(bed), await azure.node()]
    azure.cluster.kubelets.script(azure.nodeName, { keepsBootId: true })
    const reboot = azure.events.raise('Reboot', [VM])
    const redeploy = azure.events.raise('Redeploy', [VM, 'workers_0'])
    await azure.untilStarted(reboot)

    azure.events.end(reboot)
    await azure.untilAgentHasActed()
    expect(await azure.node()).toMatchObject({ unschedulable: true, notices: [{ id: redeploy.id }] })

    expect(await azure.end(redeploy)).toMatchObject({ kind: 'completed' })
    expect(await (await azure.workflowOf(reboot)).result()).toMatchObject({ drain: 'drained' })
    await expectAsFound(bed, before)
    expect((await azure.node()).bootId).toBe(bootId)
  })

  it('stops the drain of an event that is postponed, begins again when it is due, and stops when it is cancelled', async () => {
    await azure.start()
    await addBudget(bed.kube.api, 'web', 1)
    const before = await found(bed)
    const event = azure.events.raise('Reboot', [VM])
    const result = { drain: 'withdrawn', node: 'inService' }
    await azure.untilStep(event, 'drainAnnouncedNode')

    event.notBeforeMs += 86_400_000
    expect(await (await azure.workflowOf(event)).result()).toEqual(result)
    event.notBeforeMs -= 86_400_000
    await azure.untilStep(event, 'drainAnnouncedNode')

    expect(await azure.end(event)).toMatchObject({ result })
    expect([await azure.pods(), azure.events.approved.size]).toEqual([['web'], 0])
    await expectAsFound(bed, before)
  })

  it('drains for an event that disappears only for a moment', async () => {
    await azure.start()
    await addBudget(bed.kube.api, 'web', 1)
    const event = azure.events.raise('Reboot', [VM])
    await azure.untilStep(event, 'drainAnnouncedNode')
    beforeNth(bed, 'verifyAnnouncedNode', 1, async () => {
      azure.events.fault = null
      await bed.kube.api.ok('DELETE', `${BUDGETS}/web`)
      await waitUntil(async () => (await azure.node()).announcedBy, { for: 'the second report' })
    })

    azure.events.fault = { status: 200, body: '{"Events":[]}' }
    await azure.untilStarted(event)

    expect(await azure.end(event)).toMatchObject({ result: { drain: 'drained', node: 'inService' } })
    expect((await (await azure.workflowOf(event)).describe()).memo).toMatchObject({ type: 'Reboot' })
    expect(azure.podsAtApprovals).toEqual([[]])
  })

  it('waits for a slow first response, and only cordons for a reboot that has already started', async () => {
    await azure.startAzure()
    let switchOn: (value?: unknown) => void = () => undefined
    azure.events.switchedOn = new Promise((resolve) => {
      switchOn = resolve
    })
    const event = Object.assign(azure.events.raise('Reboot', [VM]), { status: 'Started' })
    await azure.agents.start(VM)
    await Promise.all([azure.deploy('web'), azure.startWorker()])
    expect((await azure.node()).notices).toBeUndefined()

    switchOn()
    await azure.untilStep(event, 'awaitNoticeEnd')

    expect([(await azure.node()).unschedulable, await azure.pods()]).toEqual([true, ['web']])
    expect(await azure.end(event)).toMatchObject({ result: { drain: 'tooLate', node: 'inService' } })
    expect(azure.events.approved.size).toBe(0)
  })

  it('keeps an unhealthy node cordoned, fails and notifies, but uncordons it when it recovers later', async () => {
    const receiver = await startReceiver()
    onTestFinished(() => receiver.close())
    bed.access = { ...bed.access, namedEndpoints: { team: receiver.webhook } }
    await azure.start({}, { notify: ['team'], verify: { timeout: '1s', settle: 0 } })
    const before = await found(bed)
    const event = azure.events.raise('Reboot', [VM])
    await azure.untilStarted(event)
    azure.cluster.kubelets.script(azure.nodeName, { neverReady: true })
    await waitUntil(async () => (await azure.node()).ready !== 'ready', { for: 'the node to be down' })

    expect(await azure.end(event)).toMatchObject({ kind: 'failed', type: 'VerifyFailed' })
    expect((await azure.node()).unschedulable).toBe(true)

    azure.cluster.kubelets.script(azure.nodeName, { neverReady: false })
    await expectAsFound(bed, before)
    const types = () => new Set(receiver.calls.map(({ body }) => body.type))
    await waitUntil(() => types().size === 3, { for: 'three notifications' })
    expect(types()).toEqual(new Set(['notice.started', 'notice.failed', 'notice.done']))
  })
})
