import { expect, it } from 'vitest'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { untilReadiness } from '../../support/rollout/batch-nodes.ts'
import { addLateBarePod, PODS } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { BED, Living, REBOOT } from './living.ts'

describeRollout('the progress of an unfinished job', BED, (bed) => {
  const ops = new Living(bed)

  /** A forgotten pod without a controller stops the job at this node. */
  async function stopAt(node: string, spec: Parameters<Living['run']>[0]): Promise<void> {
    addLateBarePod(bed, 'debug', node)
    expect(await ops.run(spec), ops.said).toBe('DrainRefused')
    await ops.api.ok('DELETE', `${PODS}/debug`, { gracePeriodSeconds: 0 })
  }

  it('does not count for the reboot of next week, which begins with the node that has waited', async () => {
    await ops.start()
    await stopAt('w-3', REBOOT)
    await ops.letDaysPass(7)

    expect([await ops.run(REBOOT), ops.stops()]).toEqual(['done', ['w-1', 'w-2', 'w-3', 'w-1', 'w-2']])
  })

  it('is not renewed by a retry that changes nothing', async () => {
    await ops.start(2)
    await stopAt('w-2', REBOOT)
    await ops.letDaysPass(2)
    await stopAt('w-2', REBOOT)
    await ops.letDaysPass(5)

    expect([await ops.run(REBOOT), ops.stops()]).toEqual(['done', ['w-1', 'w-2', 'w-1']])
  })

  it('is renewed by a retry that changes a further node', async () => {
    await ops.start()
    await stopAt('w-2', REBOOT)
    await ops.letDaysPass(2)
    await stopAt('w-3', REBOOT)
    await ops.letDaysPass(5)

    expect([await ops.run(REBOOT), ops.stops()]).toEqual(['done', ['w-1', 'w-2', 'w-3']])
  })

  it('does not count for a named node', async () => {
    await ops.start(2)
    await stopAt('w-2', REBOOT)

    expect([await ops.run({ ...REBOOT, nodes: ['w-1'] }), ops.stops()]).toEqual(['done', ['w-1', 'w-1']])
  })

  it('expires without its failure', async () => {
    await ops.start()
    ops.atStopOf('w-2', async () => {
      bed.cluster.kubelets.script('w-2', { neverReady: true })
      bed.expiresAt = /^verifyHealth/
    })
    await ops.run(REBOOT)
    await ops.letDaysPass(30)
    expect([await ops.run(REBOOT), ops.stops()]).toEqual(['VerifyFailed', ['w-1', 'w-2', 'w-2']])

    bed.expiresAt = null
    bed.cluster.kubelets.script('w-2', { neverReady: false })
    await untilReadiness(bed, 'w-2', true)

    expect([await ops.run(REBOOT), ops.stops().slice(-2)], ops.said).toEqual(['done', ['w-3', 'w-1']])
  })

  it('does not count for the replacement of next week, also after a retry', async () => {
    const sets = new ScaleSetBed(bed)
    await sets.startScaleSets({ workers: { capacity: 2 } })
    await bed.startWorker()
    const spec = { ...REBOOT, reboot: 'replace' as const, machines: sets.spec().machines }
    await stopAt('workers000001', spec)
    await ops.letDaysPass(2)
    await stopAt('workers000001', spec)
    const old = sets.machines()
    await ops.letDaysPass(5)

    expect(await ops.run(spec), ops.said).toBe('done')
    expect(
      sets.machines().map((one) => old.includes(one)),
      `${old} → ${sets.machines()}`,
    ).toEqual([false, false])
  })
})
