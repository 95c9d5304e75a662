import { expect, it, onTestFinished } from 'vitest'
import { startReceiver } from '../../support/endpoints/receiver.ts'
import { hasOffering, makeChangeBad, offerings } from '../../support/open-change/bad-change.ts'
import { NO_ERRORS, reading } from '../../support/open-change/endpoints.ts'
import { leftOpenBy } from '../../support/open-change/ends.ts'
import { runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { RolloutBed } from '../../support/rollout/rollout-bed.ts'
import { timelineOf, untilHold } from '../../support/steering/holds.ts'
import { startTemporal } from '../../support/temporal/temporal.ts'
import { PATIENT, untilPaused } from '../upgrade-bed.ts'
import { Recorder } from './recorder.ts'

const RESIZE = { ...PATIENT, pools: { worker: { offering: 'large' } }, checkInterval: '1s' }
const CANARY = { nodes: 1, soak: '2s' }
const OBJECT_GATE = { name: 'nodes', objects: { apiVersion: 'v1', resource: 'nodes' }, expect: 'true', settle: '1s' }

/** Starts two nodes with pods. Until `isRepaired`, the gate on errors fails while a machine has the change. */
async function startScene(bed: RolloutBed) {
  await bed.startCluster({ workers: 2 })
  await runWorkload(bed.kube.api, 'Deployment', 'web', { on: {}, replicas: 2 })
  const receiver = await startReceiver()
  onTestFinished(() => receiver.close())
  const scene = { record: new Recorder(bed), isRepaired: false }
  receiver.answer = () => reading(Number(!scene.isRepaired && offerings(bed).includes('large')))
  const namedEndpoints = { hook: receiver.webhook, metrics: receiver.prometheus }
  bed.access = { ...bed.access, gateResources: ['nodes'], namedEndpoints }
  await scene.record.startWorker()
  return scene
}

describeRollout('the scenes of steering and of open changes', {}, (bed) => {
  it('a canary with its donor, an approval, hooks and a notification', async () => {
    const { record } = await startScene(bed)
    const hooks = { beforeDrain: 'hook', afterVerify: 'hook' }
    const stages = [CANARY, { approval: true }]

    const handle = await bed.start(bed.spec({ ...RESIZE, stages, hooks, notify: [{ endpoint: 'hook' }] }))
    const { stage } = await untilHold(handle, 'approval')
    await record.objects('awaiting-approval', /lastSoak.*noderoll.io\/canary/)
    await handle.executeUpdate('approve', { args: [{ stage, by: 'ops' }] })
    await record.end('canary-with-donor', handle)

    expect((await timelineOf(bed.client, handle)).timesOf('undoNodes')).toHaveLength(1)
    const { events } = await handle.fetchHistory()
    const [child] = events?.flatMap((one) => one.startChildWorkflowExecutionInitiatedEventAttributes ?? []) ?? []
    await record.history('send-notification', bed.client.workflow.getHandle(child?.workflowId ?? ''))
  })

  it('a gate on objects, a pause and a new limit', async () => {
    const { record } = await startScene(bed)

    const handle = await bed.start({ ...bed.spec(RESIZE), gates: [OBJECT_GATE] })
    await handle.signal('pause')
    await untilPaused(handle)
    await handle.executeUpdate('setMaxUnavailable', { args: [{ maxUnavailable: 1 }] })
    await handle.signal('resume')
    await record.end('gate-on-objects', handle)

    expect(offerings(bed)).toEqual(['large', 'large'])
  })

  it('a failed soak with an automatic undo, and one with retries', async () => {
    const scene = await startScene(bed)
    const { record } = scene
    const spec = bed.spec({ ...RESIZE, stages: [CANARY], gates: [NO_ERRORS] })

    await record.rollout('automatic-undo', { ...spec, onSoakFailure: 'undo' }, 'SoakFailed')
    expect(offerings(bed)).toEqual(['small', 'small'])
    await record.rollout('soak-fails', spec, 'SoakFailed')
    await record.objects('soak-failed', /SoakFailed/)
    await record.rollout('inherited-failure-stays', spec, 'SoakFailed')
    scene.isRepaired = true
    await record.rollout('inherited-failure-repaired', spec)
  })

  it('a failed node and its acceptance', async () => {
    const record = new Recorder(bed)
    await bed.startCluster({ workers: 3 })
    await record.startWorker()
    bed.breaksOnPurpose('w-1', 'a person accepts that it is not Ready')
    makeChangeBad(bed, (machine) => machine.name === 'w-1' && hasOffering('large')(machine), { neverReady: true })

    const end = await record.rollout(
      'verify-fails',
      bed.spec({ ...RESIZE, verify: { timeout: '2s', settle: 0 } }),
      'VerifyFailed',
    )
    await record.objects('failed', /noderoll.io\/failure/)
    const request = { spec: bed.target(), id: leftOpenBy(end)[0]?.failure?.id, by: 'ops', reason: 'known' }
    expect(await record.workflow('accept-failure', 'acceptFailure', request)).toMatchObject({ nodes: ['w-1'] })
    await record.objects('accepted', /^(?=.*known).*deadMachines/)
    await record.rollout('after-an-acceptance', bed.spec(RESIZE))
  })
})

it('the scene of a retry that continues as new', async () => {
  const temporal = await startTemporal({ suggestContinueAsNew: 80 })
  const bed = await RolloutBed.open({ temporal })
  onTestFinished(async () => {
    await bed.clean()
    await bed.close()
    await temporal.stop()
  })
  const scene = await startScene(bed)
  const spec = bed.spec({ ...RESIZE, stages: [CANARY, { approval: true }], gates: [NO_ERRORS], slowStart: true })
  expect(await bed.roll(spec)).toMatchObject({ type: 'SoakFailed' })
  scene.isRepaired = true

  const handle = await bed.start(spec)
  const { stage } = await untilHold(handle, 'approval')
  await handle.executeUpdate('approve', { args: [{ stage, by: 'ops' }] })
  await scene.record.end('continued-as-new', handle)

  expect((await timelineOf(bed.client, handle)).eventsPerRun.length).toBeGreaterThan(2)
})
