import { MockActivityEnvironment } from '@temporalio/testing'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { ArmCloud } from '../../../simulation/arm/arm-cloud.ts'
import { resizeMachine } from '../../../src/activities/machine/resize-machine.ts'
import { startMachine } from '../../../src/activities/machine/start-machine.ts'
import type { NodeJob } from '../../../src/api/activities.ts'
import { jobFor, worldOf } from '../../support/azure/saga.ts'
import { addVm, machinesOn, startArm } from '../../support/azure/stand-in.ts'
import { waitUntil } from '../../support/wait.ts'
import { theMachine } from '../machines-contract.ts'

const D4 = 'Standard_D4s_v3'

const LIMIT = { seconds: 60 }

/**
 * The first attempt ends after Azure has accepted its request. The second attempt uses a new provider object, as if it
 * ran in another process.
 */
describe('an activity attempt on Azure after the previous attempt died', () => {
  let arm: ArmCloud
  let job: NodeJob

  beforeEach(async () => {
    arm = await startArm({ delays: { startMs: 300, updateMs: 300 } })
    addVm(arm, 'w-1', { power: 'deallocated' })
    const machine = await theMachine(machinesOn(arm), 'w-1')
    job = jobFor(machine, { offerings: [D4], rootDiskGiB: null, affinityGroups: null })
  })
  afterEach(() => arm.close())

  it('finds the failed start through the heartbeat, reports no capacity and does not start the VM again', async () => {
    const error = { code: 'ZonalAllocationFailed', message: 'no room in this zone' }
    arm.faults.add({ call: 'start', count: 1, effect: { kind: 'operationFails', error } })

    const details = await dies((world) => startMachine(world)(job, LIMIT), 'start')
    const started = await resumes((world) => startMachine(world)(job, LIMIT), details)

    expect(details).toMatchObject({
      act: 'start',
      operation: expect.stringMatching(/^https:.*\/operations\//),
    })
    expect(JSON.stringify(details).length).toBeLessThan(6_000)
    expect(started).toMatchObject({
      kind: 'noCapacity',
      why: expect.stringContaining('ZonalAllocationFailed'),
    })
    expect(arm.log.acts(false)).toEqual(['start w-1'])
  })

  it.each(['unknown', 'known'])(
    'does not repeat a resize that Azure has accepted, if the operation is %s to Azure',
    async (how) => {
      if (how === 'unknown') arm.faults.add({ call: 'updateVm', count: 1, effect: { kind: 'forgotten' } })
      const resize = { ...job, offering: D4 }

      const details = await dies((world) => resizeMachine(world)(resize, LIMIT), 'updateVm')
      await resumes((world) => resizeMachine(world)(resize, LIMIT), details)

      expect(arm.vm('w-1').size).toBe(D4)
      expect(arm.log.acts(false)).toEqual(['updateVm w-1'])
    },
  )

  it('does not start the VM again if the heartbeat details were lost', async () => {
    await dies((world) => startMachine(world)(job, LIMIT), 'start')
    const started = await resumes((world) => startMachine(world)(job, LIMIT), undefined)

    expect(started).toEqual({ kind: 'running' })
    expect(arm.log.acts(false)).toEqual(['start w-1'])
  })

  it.each([
    ['cancelled', { canceled: true }],
    ['replaced by another operation', {}],
  ])('B26 reports the reason from Azure if every start operation was %s', async (_, how) => {
    const error = { code: 'OperationPreempted', message: 'preempted by a more recent operation' }
    arm.faults.add({ call: 'start', count: null, effect: { kind: 'operationFails', error, ...how } })

    await expect(resumes((world) => startMachine(world)(job, LIMIT), undefined)).rejects.toMatchObject({
      type: 'MachineFailed',
      message: expect.stringMatching(/accepted 2 requests .*OperationPreempted: preempted by a more recent/),
    })
  })

  /**
   * Runs an attempt until Azure has accepted its request and a heartbeat has recorded the request. Then cancels the
   * attempt.
   */
  async function dies(step: (world: ReturnType<typeof worldOf>) => Promise<unknown>, call: string): Promise<unknown> {
    let details: unknown
    const environment = new MockActivityEnvironment({
      attempt: 1,
      scheduledTimestampMs: Date.now(),
      scheduleToCloseTimeoutMs: 60_000,
    })
    environment.on('heartbeat', (seen: unknown) => {
      details = seen
    })
    const attempt = environment.run(() => step(worldOf(machinesOn(arm)))).catch(() => undefined)
    await waitUntil(() => arm.log.acts(false).includes(`${call} w-1`), {
      for: `${call} to be accepted`,
      everyMs: 2,
    })
    await waitUntil(() => (details as { act?: string } | undefined)?.act !== undefined, {
      ...{ for: 'a heartbeat that carries it', timeoutMs: 4_000 },
    }).catch(() => undefined)
    environment.cancel()
    await attempt
    return details
  }

  async function resumes<T>(
    step: (world: ReturnType<typeof worldOf>) => Promise<T>,
    heartbeatDetails: unknown,
  ): Promise<T> {
    const environment = new MockActivityEnvironment({
      ...{ attempt: 2, heartbeatDetails, scheduledTimestampMs: Date.now(), scheduleToCloseTimeoutMs: 60_000 },
    })
    return environment.run(() => step(worldOf(machinesOn(arm))))
  }
})
