import { expect, it, onTestFinished } from 'vitest'
import { POD_NEEDS } from '../../../simulation/kubelets/pod-object.ts'
import { Living } from '../../rollout/living/living.ts'
import { startReceiver } from '../../support/endpoints/receiver.ts'
import { hasOffering, makeChangeBad } from '../../support/open-change/bad-change.ts'
import { leftOpenBy } from '../../support/open-change/ends.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { PATIENT, untilPaused } from '../upgrade-bed.ts'
import { Recorder } from './recorder.ts'

const RESIZE = { ...PATIENT, pools: { worker: { offering: 'large' } }, workloads: { timeout: '30s' }, notify: ['hook'] }

describeRollout('the scenes of pods that move back', {}, (bed) => {
  const [ops, record] = [new Living(bed), new Recorder(bed)]

  async function start(workers = 2): Promise<void> {
    await bed.startCluster({ workers })
    await ops.workload('StatefulSet', 'db', 1, { preferred: 'w-2' })
    const receiver = await startReceiver()
    onTestFinished(() => receiver.close())
    bed.access = { ...bed.access, namedEndpoints: { hook: receiver.webhook } }
    await record.startWorker()
  }

  it('a move back, and retries before and after the repair', async () => {
    await start()
    const repair = makeChangeBad(bed, hasOffering('large'), { failingApps: ['db'] })

    await record.rollout('moves-back', bed.spec(RESIZE), 'WorkloadsUnhealthy')
    await record.objects('moved-back', /failedPods.*movedAfter.*noderoll.io\/avoid/)
    await record.objects('last-stop', /lastStop.*errorKey/)
    await record.rollout('retry-without-repair', bed.spec(RESIZE), 'WorkloadsUnhealthy')
    repair()
    await record.rollout('retry-after-repair', bed.spec(RESIZE))

    expect([ops.stops(), await ops.ready('db')]).toEqual([['w-1', 'w-2'], 1])
  })

  it('a client that fails alongside, and the acceptance', async () => {
    await start(3)
    await ops.workload('Deployment', 'client', 1, { on: 'w-3', annotations: { [POD_NEEDS]: 'db' } })
    makeChangeBad(bed, hasOffering('large'), { failingApps: ['db'] })

    const end = await record.rollout('fails-alongside', bed.spec(RESIZE), 'WorkloadsUnhealthy')
    await record.objects('alongside', /alongside/)
    const request = { spec: bed.target(), id: leftOpenBy(end)[0]?.failure?.id, by: 'ops', reason: 'known' }
    const accepted = await record.workflow('accept-workloads', 'acceptFailure', request)
    await record.objects('accepted-workloads', /accepted.*workloads.{5,8}StatefulSet/)

    expect(accepted).toMatchObject({ goingDown: { length: 2 } })
  })

  it('the alarm beside a pause', async () => {
    await start()

    const handle = await bed.start(bed.spec(RESIZE))
    ops.atStopOf('w-1', () => handle.signal('pause'))
    await untilPaused(handle)
    await handle.signal('resume')
    await record.end('alarm-and-pause', handle)

    expect(ops.large()).toBe(2)
  })
})
