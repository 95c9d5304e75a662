import { expect, it } from 'vitest'
import { Living } from '../../rollout/living/living.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { stopLocalServer } from '../../support/rollout/local-commands.ts'
import { PATIENT, RESIZE } from '../upgrade-bed.ts'
import { LEASES, Recorder } from './recorder.ts'

describeRollout('the scenes of what a rollout leaves for later ones', {}, (bed) => {
  const [ops, record] = [new Living(bed), new Recorder(bed)]

  it('a change that closes without a skipped node', async () => {
    await bed.startCluster({ workers: 2 })
    await record.startWorker()

    await record.rollout('skipped-node', bed.spec({ ...RESIZE, skipNodes: ['w-2'] }))

    await record.objects('closed-change', /closedChanges":"\[\{/)
    expect(ops.stops()).toEqual(['w-1'])
  })

  it('a reboot whose progress expires', async () => {
    await bed.startCluster({ workers: 3 })
    await record.startWorker()
    const spec = bed.spec({ ...PATIENT, pools: { worker: {} }, reboot: true, limit: 1 })
    await bed.roll(spec)
    await ops.letDaysPass(7)

    await record.rollout('expired-progress', spec)

    await record.objects('expired-progress', /^(?=.*workedAt).*turns/)
    expect(ops.stops()).toEqual(['w-1', 'w-2'])
  })

  it('a run that takes over from a killed one', async () => {
    await bed.startCluster({ workers: 2 })
    const spec = bed.spec({ ...PATIENT, pools: { worker: { offering: 'large' } } })
    const [first, second] = [await record.computer(spec), await record.computer(spec)]
    const killed = first.start(['run', '--yes'])
    ops.atStopOf('w-1', () => killed.kill())
    expect(await killed.ended).toMatchObject({ code: null })
    await stopLocalServer(first.folder)
    await record.objects('sign-of-life', /noderoll.io\/owner/)
    const lease = await ops.api.ok('GET', `${LEASES}/noderoll`)
    await ops.api.ok('PUT', `${LEASES}/noderoll`, { ...lease, spec: { ...lease.spec, leaseDurationSeconds: 2 } })

    expect(await second.run(['run', '--yes', '--take-over-silent'])).toMatchObject({ code: 0 })

    await record.objects('taken-over', /noderoll.io\/takeovers/)
  })
})
