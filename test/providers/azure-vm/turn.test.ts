import { randomUUID } from 'node:crypto'
import { CancelledFailure } from '@temporalio/common'
import { MockActivityEnvironment } from '@temporalio/testing'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { ArmCloud } from '../../../simulation/arm/arm-cloud.ts'
import { stopMachine } from '../../../src/activities/machine/stop-machine.ts'
import type { NodeJob } from '../../../src/api/activities.ts'
import type { World } from '../../../src/ports/connections.ts'
import type { AzureVmMachines } from '../../../src/providers/azure-vm/machines.ts'
import { jobFor, SPEC, worldOf } from '../../support/azure/saga.ts'
import { addVm, machinesOn, startArm } from '../../support/azure/stand-in.ts'
import { waitUntil } from '../../support/wait.ts'
import { signal, theMachine } from '../machines-contract.ts'

/** The configured number of requests per second. */
const PER_SECOND = 1
/** noderoll may send this number of changes without a pause, and then one change every 2.5 seconds. */
const BURST = 4
/**
 * Number of `getDisk` requests before `stopMachine` waits for the rate limit: one from the test, two from
 * `stopMachine`.
 */
const DISKS_READ = 3

describe('a stop of an Azure VM at the request rate limit', () => {
  let arm: ArmCloud
  let machines: AzureVmMachines
  let job: NodeJob

  beforeEach(async () => {
    // noderoll keeps one rate limit for each subscription. Use a new subscription, so that earlier tests do not matter.
    arm = await startArm({ subscriptionId: randomUUID() })
    addVm(arm, 'w-1')
    machines = machinesOn(arm, {}, { requestsPerSecond: PER_SECOND })
    job = jobFor(await theMachine(machines, 'w-1'), {
      ...{ offerings: ['Standard_D4s_v3'], rootDiskGiB: null, affinityGroups: null },
    })
  })
  afterEach(() => arm.close())

  it('CKS-15 is refused with a retry time, and keeps its place in the queue', async () => {
    othersCome(BURST)

    const early = machines.stop('w-1', signal())

    await expect(early).rejects.toMatchObject({ kind: 'throttled', retryAfterSeconds: 3 })
    othersCome(10)
    expect(machines.turn('w-1')).toBeLessThan(2.5)
    expect(arm.log.acts(false)).toEqual([])
  })

  it('CKS-15 waits for its turn first, and checks the cluster lock right before it stops the VM', async () => {
    othersCome(BURST)
    const looks: number[] = []
    const client = {
      workflow: { getHandle: () => ({ query: async () => ({ kind: 'yes' }) }) },
      withAbortSignal: (_: unknown, act: () => unknown) => act(),
    } as never
    const stopped = stop(new MockActivityEnvironment(environment(), { client }), (at) => looks.push(at))

    expect(await stopped).toEqual({ kind: 'stopped' })

    const [sent] = arm.log.all().filter(({ call }) => call === 'deallocate')
    const [first = 0] = arm.log.all().map(({ at }) => at)
    expect((looks.at(-1) ?? 0) - first).toBeGreaterThan(2_000)
    expect(sent?.at).toBeGreaterThanOrEqual(looks.at(-1) ?? Number.NaN)
    // While a step waits for the rate limit, it must not poll: its reads would delay the requests of other steps.
    expect(arm.log.all().filter(({ call }) => call === 'getVm').length).toBeLessThan(10)
  })

  it('CKS-20 sends no stop and does not read the cluster lock if it is cancelled while it waits', async () => {
    othersCome(BURST)
    const looks: number[] = []
    const activity = new MockActivityEnvironment(environment())
    const stopped = stop(activity, (at) => looks.push(at)).catch((error: unknown) => error)
    await waitUntil(() => arm.log.all().filter(({ call }) => call === 'getDisk').length === DISKS_READ, {
      ...{ for: 'the VM to be seen', everyMs: 5 },
    })
    activity.cancel()

    expect(await stopped).toBeInstanceOf(CancelledFailure)

    expect(looks).toEqual([])
    expect(arm.log.acts(false)).toEqual([])
  })

  function othersCome(count: number): void {
    const others = machinesOn(arm, {}, { requestsPerSecond: PER_SECOND })
    for (let at = 0; at < count; at++) others.turn(`other-${at}`)
  }

  function stop(activity: MockActivityEnvironment, looked: (at: number) => void): Promise<unknown> {
    const world = worldOf(machines)
    const watched = {
      ...world,
      connect: async (...target: Parameters<World['connect']>) => {
        const connections = await world.connect(...target)
        const lease = async () => {
          looked(Date.now())
          return connections.records.lease(signal())
        }
        return { ...connections, records: { lease } }
      },
    } as unknown as World
    return activity.run(() => stopMachine(watched)({ ...job, spec: SPEC, notAfterSeconds: 60 }, { seconds: 60 }))
  }
})

function environment() {
  return { attempt: 1, scheduledTimestampMs: Date.now(), scheduleToCloseTimeoutMs: 60_000 }
}
