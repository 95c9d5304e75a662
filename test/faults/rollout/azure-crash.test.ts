import { expect, it } from 'vitest'
import type { ArmFault } from '../../../simulation/arm/arm-faults.ts'
import { AzureBed, D2, D4 } from '../../support/azure/azure-bed.ts'
import { GROUP } from '../../support/azure/stand-in.ts'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'
import type { WorkerProcess } from '../../support/rollout/worker-process.ts'

const DELAYS = { deallocateMs: 400, startMs: 400, updateMs: 300, diskMs: 200, bootMs: 100 }
/**
 * noderoll's Azure calls to change the size, disk and placement group of one VM. The first `updateVm` sets the
 * placement group.
 */
const CALLS = ['deallocate', 'updateVm', 'updateVm', 'updateDisk', 'start'] as const
const WANTED = { worker: { offering: D4, rootDiskGiB: 128, affinityGroups: ['ppg-a'] } }

/**
 * After this time, a heartbeat with the URL of the Azure operation has reached Temporal. The worker sends a heartbeat
 * at least every five seconds (create-worker.ts).
 */
const HEARTBEAT_OUT_MS = 6_000

describeRollout('a rollout of Azure VMs during crashes and outages', {}, (bed) => {
  const azure = new AzureBed(bed)

  async function startCluster(workers: number, delays: typeof DELAYS): Promise<void> {
    await azure.startCluster({
      ...{ workers, delays },
      prepare: (arm) => arm.addPlacementGroup({ resourceGroup: GROUP, name: 'ppg-a' }),
    })
  }

  /**
   * Runs `then` after Azure has accepted a call and before it sends the response. `at` is the index of the call in
   * `CALLS`.
   */
  function onAccepted(at: number, vm: string, then: () => Promise<void> | void): void {
    const call = CALLS[at] as (typeof CALLS)[number]
    let earlier = CALLS.slice(0, at).filter((one) => one === call).length
    const off = azure.arm.onRequest({ call, vm }, () => {
      if (earlier-- > 0) return undefined
      off()
      return then()
    })
  }

  async function expectEachOnce(names: readonly string[], acts = azure.acts()): Promise<void> {
    for (const name of names) {
      expect(acts.filter((act) => act.endsWith(` ${name}`))).toEqual(CALLS.map((call) => `${call} ${name}`))
      expect(azure.arm.vm(name)).toMatchObject({
        ...{ power: 'running', size: D4, placementGroup: expect.stringMatching(/ppg-a$/) },
      })
      expect(azure.arm.osDisk(name).sizeGiB).toBe(128)
      const node = await bed.node(name)
      expect([marksOf(node), isCordoned(node)]).toEqual([[], false])
    }
    expect(await bed.record()).toMatchObject({ state: 'Running' })
    expect(await bed.leaseHolder()).toBeNull()
  }

  it('CKS-24 deallocates, changes and starts the VM once, although the worker is killed after each accepted call', async () => {
    await startCluster(1, DELAYS)
    let current: WorkerProcess = await bed.startWorkerProcess()
    let kills = 0
    for (const at of CALLS.keys()) {
      onAccepted(at, 'w-1', async () => {
        kills++
        current.kill()
        current = await bed.startWorkerProcess()
      })
    }

    const end = await bed.endOf(
      await bed.start(azure.spec({ pools: WANTED, machineTimeout: '60s', batchTimeout: '180s' })),
    )

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', done: { names: ['w-1'] } } })
    expect(kills).toBe(CALLS.length)
    await expectEachOnce(['w-1'])
  }, 240_000)

  it('CKS-24, B19 a new worker reads from the URL of the running operation that the start failed for lack of capacity', async () => {
    await startCluster(1, { ...DELAYS, startMs: 3_600_000 })
    const error = { code: 'ZonalAllocationFailed', message: 'no room in this zone' }
    azure.arm.faults.add({ call: 'start', size: D4, effect: { kind: 'operationFails', error }, count: 1 })
    let current: WorkerProcess = await bed.startWorkerProcess()
    let accepted = Number.POSITIVE_INFINITY
    let killed = false
    azure.arm.onRequest({ call: 'start' }, () => {
      accepted = Math.min(accepted, Date.now())
    })
    azure.arm.onRequest(
      { call: 'operation' },
      async () => {
        if (killed) return azure.arm.finishOperations()
        if (Date.now() - accepted < HEARTBEAT_OUT_MS) return
        killed = true
        current.kill()
        current = await bed.startWorkerProcess()
      },
      'arrival',
    )

    const end = await bed.endOf(
      await bed.start(azure.spec({ pools: WANTED, machineTimeout: '90s', batchTimeout: '300s' })),
    )

    expect(killed).toBe(true)
    expect(end).toMatchObject({
      kind: 'failed',
      type: 'CapacityUnavailable',
      message: expect.stringContaining('ZonalAllocationFailed'),
      result: { leftCordoned: [], state: 'Running' },
    })
    // Azure received two `start` requests: one that failed, and one after the rollback to the old size. The new worker
    // did not repeat the failed request, because it read the error from the operation's URL.
    expect(azure.acts(false)).toEqual([...CALLS, 'updateVm', 'updateVm', 'start'].map((call) => `${call} w-1`))
    expect(azure.arm.vm('w-1')).toMatchObject({ power: 'running', size: D2, placementGroup: null })
  }, 240_000)

  it('CKS-24 sends each change to Azure once, although an outage hides the end of every operation', async () => {
    const gone: ArmFault['effect'][] = [
      { kind: 'cut' },
      { kind: 'answer', status: 503, error: { code: 'ServerTimeout', message: 'The request timed out.' } },
      {
        kind: 'answer',
        status: 500,
        error: { code: 'MultipleErrorsOccurred', message: 'Please see details.' },
      },
    ]
    await startCluster(1, DELAYS)
    let outages = 0
    for (const at of CALLS.keys()) {
      onAccepted(at, 'w-1', () => {
        // Make noderoll's next request fail, and end the operation during this request. noderoll must then get the
        // result from a later request.
        azure.arm.faults.add({ effect: gone[at % gone.length] ?? { kind: 'cut' }, count: 1 })
        const off = azure.arm.onRequest(
          {},
          () => {
            off()
            outages++
            azure.arm.finishOperations()
          },
          'arrival',
        )
      })
    }
    // The operations in this test do not end by themselves. The test ends each operation during an outage.
    for (const call of CALLS) azure.arm.faults.add({ call, vm: 'w-1', effect: { kind: 'neverEnds' }, count: 1 })
    await bed.startWorker()

    const end = await azure.roll({ pools: WANTED, machineTimeout: '60s', batchTimeout: '180s' })

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', done: { names: ['w-1'] } } })
    expect(outages).toBe(CALLS.length)
    // noderoll sent each call only once, because it read from Azure that the change was already complete.
    await expectEachOnce(['w-1'], azure.acts(false))
    await expectEachOnce(['w-1'])
  })
})
