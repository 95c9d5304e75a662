import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import type { ChangeJob } from '../../../src/api/activities.ts'
import { MARK_KEYS } from '../../../src/core/marks/marks.ts'
import { START_POSITION } from '../../../src/core/model/batch.ts'
import { AzureVmssMachines } from '../../../src/providers/azure-vmss/machines.ts'
import { SimulatedMachines } from '../../../src/providers/simulated/machines.ts'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { Steps } from './steps.ts'

const WHY = 'its host enters maintenance mode'
const REFUSED = { type: 'PreflightFailed', message: expect.stringContaining(WHY) }
const WAITS = { kind: 'waits' }

describeRollout('a refusal of the provider after the plan', { judgesItself: true }, (bed) => {
  let steps: Steps
  beforeEach(() => {
    steps = new Steps()
  })
  afterEach(async () => {
    await steps.close()
    vi.restoreAllMocks()
  })

  const refuse = () => vi.spyOn(SimulatedMachines.prototype, 'refusals').mockResolvedValue([WHY])
  const power = () => bed.cluster.cloud.machine('w-1').power

  async function drained(
    fields: object = { pools: { worker: { offering: ['large', 'medium'] } } },
  ): Promise<ChangeJob> {
    await bed.startCluster({ workers: 2 })
    return steps.untilDrained(bed.spec(fields))
  }

  function preflight(job: ChangeJob) {
    const batch = { pool: 'worker', type: 'worker', recovery: false, nodes: [job.node] } as const
    return steps.start('preflightBatch', { ...job, batch, position: START_POSITION, running: [] })
  }

  it('lets the node wait until the refusal ends', async () => {
    const job = await drained()
    const refusal = refuse()

    const { end, waits } = preflight(job)
    expect(await Promise.race([end, waits])).toEqual(WAITS)
    refusal.mockRestore()

    await end
  })

  it.each([
    ['a resize', undefined],
    ['a reboot', { pools: { worker: {} }, reboot: true }],
  ])('keeps the drained machine running in %s', async (_, fields) => {
    const job = await drained(fields)
    refuse()

    await expect(steps.run('stopMachine', job)).rejects.toMatchObject(REFUSED)

    expect(power()).toBe('running')
    expect((await bed.node('w-1')).metadata.annotations?.[MARK_KEYS.acting]).toBeUndefined()
  })

  it('does not count for one offering of a list', async () => {
    const job = await drained()
    refuse().mockImplementation(async ({ wants }) => (wants.offering === 'medium' ? [WHY] : []))

    await steps.run('stopMachine', job)

    expect(power()).toBe('stopped')
  })

  it('does not count for a machine that is off', async () => {
    const job = await drained()
    await steps.run('stopMachine', job)
    refuse()

    await preflight(job).end

    expect(await steps.run('stopMachine', job)).toEqual({ kind: 'stopped' })
  })

  it('does not end the wait for a stop that the provider has accepted', async () => {
    const job = await drained()
    vi.spyOn(SimulatedMachines.prototype, 'stop').mockImplementationOnce(async () => {
      refuse()
      return null
    })

    const { end, waits } = steps.start('stopMachine', job)
    expect(await Promise.race([end, waits])).toEqual(WAITS)
    expect(power()).toBe('running')
    bed.cluster.cloud.act('w-1', { kind: 'stop' })

    expect(await end).toEqual({ kind: 'stopped' })
  })

  it('keeps the instances of a scale set, and lets the choice wait', async () => {
    const azure = new ScaleSetBed(bed)
    await azure.startScaleSets({ workers: { capacity: 2 } })
    useNewImage(azure)
    const before = azure.nodeNames()
    const job = await steps.untilDrained(azure.spec({ pools: { worker: { maxSurge: 0, maxUnavailable: 1 } } }))
    vi.spyOn(AzureVmssMachines.prototype, 'refusals').mockResolvedValue([WHY])

    await expect(steps.run('removeMachine', job)).rejects.toMatchObject(REFUSED)
    await steps.run('undoNodes', { ...job, jobs: [job] })
    const choice = steps.start(
      'chooseNodes',
      { ...job, position: START_POSITION, running: [] },
      job.spec.limits.preflightSeconds + 1,
    )

    await expect(choice.end).rejects.toMatchObject(REFUSED)
    expect(azure.nodeNames()).toEqual(before)
  })
})
