import { expect, it, onTestFinished, vi } from 'vitest'
import { outOfService, stops } from '../rollout/temporal/scenes.ts'
import { useNewImage } from '../support/azure/new-image.ts'
import { NoticeBed, VM } from '../support/notices/notice-bed.ts'
import { offerings } from '../support/open-change/bad-change.ts'
import { RolloutBed } from '../support/rollout/rollout-bed.ts'
import { makeNotReady } from '../support/rollout/story-world.ts'
import { allowTestPod } from '../support/rollout/test-pod-role.ts'
import { untilHold } from '../support/steering/holds.ts'
import { startTemporal } from '../support/temporal/temporal.ts'
import { waitUntil } from '../support/wait.ts'
import { LAST_RELEASE } from './releases.ts'
import {
  beginAndKill,
  describeUpgrade,
  doneWith,
  endAfterHandOver,
  expectEachResizedOnce,
  expectReleased,
  handedOver,
  killWorker,
  ONE_BY_ONE,
  PATIENT,
  startWorkerOf,
} from './upgrade-bed.ts'

describeUpgrade('the hand-over of a run of', LAST_RELEASE, (bed) => {
  const azure = new NoticeBed(bed)

  it('finishes the machine of a rollout that has continued as new', async () => {
    const temporal = await startTemporal({ suggestContinueAsNew: 60 })
    const own = await RolloutBed.open({ temporal })
    onTestFinished(async () => {
      await own.clean()
      await own.close()
      await temporal.stop()
    })
    await allowTestPod(own)
    const { cloud } = await own.startCluster({ workers: 4 })
    const killAt = { call: 'setOffering', machine: 'w-3' } as const
    const old = await beginAndKill(own, LAST_RELEASE, own.withDefaults(ONE_BY_ONE), (kill) =>
      cloud.onRequest(killAt, kill),
    )
    const { runId, raw } = await old.describe()
    expect(runId).not.toBe(raw.workflowExecutionInfo?.firstRunId)

    await own.startWorker()

    expect(await endAfterHandOver(own, old)).toMatchObject(handedOver('w-3'))
    expect(offerings(own)).toEqual(['large', 'large', 'large', 'small'])
    await expectReleased(own)
  })

  it('does not pass an approval, and the next rollout still asks for it', async () => {
    const { cloud } = await bed.startCluster({ workers: 2 })
    const spec = bed.spec({ ...ONE_BY_ONE, stages: [{ nodes: 1 }, { approval: true }] })
    const old = await beginAndKill(bed, LAST_RELEASE, spec, (kill) => cloud.onRequest({ call: 'setOffering' }, kill))

    await bed.startWorker()

    expect(await endAfterHandOver(bed, old)).toMatchObject(handedOver('w-1'))
    const next = await bed.start(spec)
    const { stage } = await untilHold(next, 'approval')
    expect(stops(bed)).toEqual(['stop w-1'])
    await next.executeUpdate('approve', { args: [{ stage, by: 'ops' }] })
    expect(await bed.endOf(next)).toMatchObject(doneWith(1))
    await expectEachResizedOnce(bed)
  })

  it('gives a failed canary its old size, if the automatic undo had begun', async () => {
    const { cloud, kubelets } = await bed.startCluster({ workers: 2 })
    const spec = bed.spec({
      ...ONE_BY_ONE,
      stages: [{ nodes: 1, soak: '1h' }],
      onSoakFailure: 'undo',
      checkInterval: '2s',
    })
    const old = await beginAndKill(bed, LAST_RELEASE, spec, async (kill) => {
      await waitUntil(() => cloud.machine('w-1').offering === 'large', { for: 'the canary', timeoutMs: 200_000 })
      await untilHold(bed.client.workflow.getHandle('cluster-rollout/prod'), 'soak')
      cloud.onRequest({ call: 'start' }, () => kubelets.script('w-1', { neverReady: false }))
      cloud.onRequest({ call: 'stop' }, kill)
      await makeNotReady(bed, 'w-1')
    })

    await bed.startWorker()

    expect(await endAfterHandOver(bed, old)).toMatchObject({ result: { outcome: 'cancelled' } })
    expect([offerings(bed), await outOfService(bed)]).toEqual([['small', 'small'], []])
  })

  it('marks a node that fails after the upgrade, and a retry finishes it', async () => {
    const { cloud, kubelets } = await bed.startCluster({ workers: 2 })
    const spec = bed.spec({ ...ONE_BY_ONE, verify: { timeout: '8s', settle: 0 } })
    const old = await beginAndKill(bed, LAST_RELEASE, spec, (kill) => cloud.onRequest({ call: 'setOffering' }, kill))
    kubelets.script('w-1', { neverReady: true })

    await bed.startWorker()

    expect(await endAfterHandOver(bed, old)).toMatchObject({ type: 'VerifyFailed', result: { state: 'Alert' } })
    kubelets.script('w-1', { neverReady: false })
    expect(await bed.roll(ONE_BY_ONE)).toMatchObject(doneWith(2))
    await expectEachResizedOnce(bed)
  })

  it('reboots no node twice', async () => {
    const { cloud } = await bed.startCluster({ workers: 3 })
    const spec = bed.spec({ ...PATIENT, pools: { worker: {} }, reboot: true })
    const old = await beginAndKill(bed, LAST_RELEASE, spec, (kill) =>
      cloud.onRequest({ call: 'stop', machine: 'w-2' }, kill),
    )

    await bed.startWorker()

    expect(await endAfterHandOver(bed, old)).toMatchObject(handedOver('w-2'))
    expect(await bed.endOf(await bed.start(spec))).toMatchObject(doneWith(1))
    expect(stops(bed)).toEqual(['stop w-1', 'stop w-2', 'stop w-3'])
  })

  it.each([
    ['updateScaleSet', {}],
    ['deleteInstances', {}],
    ['reimageInstances', { inPlace: 'reimage' }],
  ] as const)('leaves a scale set at its capacity, after a kill at %s', async (call, options) => {
    await azure.startScaleSets({ workers: { capacity: 2 } })
    useNewImage(azure)
    const spec = azure.spec({ ...PATIENT, pools: { worker: {} }, machines: { ...azure.spec().machines, ...options } })
    const old = await beginAndKill(bed, LAST_RELEASE, spec, (kill) => azure.arm.onRequest({ call }, kill))

    await bed.startWorker()

    expect(await endAfterHandOver(bed, old)).toMatchObject({ result: { outcome: 'cancelled' } })
    // As after a cancel, the next rollout uses the instance that this one has added.
    expect([azure.capacity(), azure.protectedMachines()]).toEqual([call === 'updateScaleSet' ? 3 : 2, []])
    await expectReleased(bed)
    expect(await bed.endOf(await bed.start(spec))).toMatchObject({ result: { outcome: 'done' } })
    expect([azure.capacity(), azure.machines().length]).toEqual([2, 2])
    await expectReleased(bed)
  })

  it('uncordons the node of an open notice after its event', async () => {
    await azure.startAzure()
    await azure.agents.start(VM)
    const { cluster, kubernetes } = bed.target()
    vi.stubEnv('NODEROLL_NOTICES', JSON.stringify({ cluster, kubernetes, verify: { settle: 0 } }))
    const worker = await startWorkerOf(bed, LAST_RELEASE).finally(() => vi.unstubAllEnvs())
    const event = azure.events.raise('Reboot', [VM])
    const old = await azure.workflowOf(event)
    await azure.untilStarted(event)
    await killWorker(bed, worker)

    await azure.startWorker()
    azure.events.end(event)

    expect(await endAfterHandOver(bed, old)).toMatchObject({ result: { node: 'inService' } })
    const { unschedulable, noticeMark } = await azure.node()
    expect([unschedulable, noticeMark]).toEqual([false, undefined])
  })
})
