import { expect, it } from 'vitest'
import { pendingStep } from '../../support/rollout/batch-history.ts'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { waitUntil } from '../../support/wait.ts'

const LARGE = { worker: { offering: 'large' } }
const WITH_DISK = { worker: { offering: 'large', rootDiskGiB: 80 } }
const always = (status: number, message = '') => ({ effect: { kind: 'status', status, message } as const, count: null })

describeRollout('a machine that noderoll has stopped', {}, (bed) => {
  it.each([400, 503])('K2 starts with the settings that it has if its old size gets status %i', async (status) => {
    const { cloud } = await bed.startCluster({ workers: 1 })
    cloud.faults.add({ call: 'growRootDisk', ...always(400, 'the disk cannot grow') })
    cloud.faults.add({ call: 'setOffering', offering: 'small', ...always(status, 'this size is retired') })
    await bed.startWorker()

    const end = await bed.roll({ pools: WITH_DISK, machineTimeout: '10s' })

    const reason = expect.stringContaining('so it started the machine with the settings that it has')
    expect(end).toMatchObject({ kind: 'failed', result: { failed: [{ step: 'resize', reason }] } })
    expect(cloud.machine('w-1')).toMatchObject({ power: 'running', offering: 'large' })
  })

  it('K2 starts with its new size if there is no capacity for its old size', async () => {
    const { cloud } = await bed.startCluster({ workers: 1 })
    cloud.faults.add({ call: 'growRootDisk', ...always(400) })
    cloud.faults.add({ call: 'start', offering: 'small', effect: { kind: 'capacity' }, count: null })
    await bed.startWorker()

    const end = await bed.roll({ pools: WITH_DISK })

    expect(end).toMatchObject({ kind: 'failed', message: expect.stringContaining('started it with a new offering') })
    expect(cloud.machine('w-1')).toMatchObject({ power: 'running', offering: 'large' })
  })

  it('K2 marks its failed node while the provider delays the read of the machine', async () => {
    const { cloud } = await bed.startCluster({ workers: 1 })
    cloud.faults.add({ call: 'start', ...always(400) })
    const mark = async () => (await bed.node('w-1')).metadata.annotations?.['noderoll.io/failure']
    const untilMarked = async () => void (await waitUntil(async () => Boolean(await mark()), { for: 'the mark' }))
    bed.beforeStep = async (step) => {
      if (step === 'failNode') cloud.onRequest({}, untilMarked, 'arrival')
    }
    await bed.startWorker()

    expect(await bed.roll({ pools: LARGE, machineTimeout: '20s' })).toMatchObject({ kind: 'failed' })

    expect(await mark()).toContain('stopped, offering')
  })

  it('K2 starts when the provider responds again after all time limits', async () => {
    const { cloud } = await bed.startCluster({ workers: 1 })
    bed.beforeStep = async (step) => {
      if (step === 'startMachine') cloud.faults.add(always(503))
      if (step === 'failNode') cloud.faults.clear()
    }
    await bed.startWorker()

    const end = await bed.roll({ pools: LARGE, machineTimeout: '6s' })

    expect(end).toMatchObject({ kind: 'failed', type: 'Unreachable', result: { state: 'Running' } })
    expect([cloud.machine('w-1').power, isCordoned(await bed.node('w-1'))]).toEqual(['running', false])
  })

  it('CKS-19, CKS-24 is changed and started after a worker outage that is longer than all time limits', async () => {
    const { cloud } = await bed.startCluster({ workers: 1 })
    const worker = await bed.startWorkerProcess(bed.namespace, {
      killPoint: { activity: 'resizeMachine', phase: 'before', afterMs: 0 },
    })
    const limits = { machineTimeout: '8s', batchTimeout: '8s', changeReserve: '1s', drain: { timeout: '5s' } }
    const handle = await bed.start(bed.spec({ pools: LARGE, ...limits }))
    await worker.exited()
    const hasTimedOut = async () => (await pendingStep(handle))?.attempt === 2
    await waitUntil(hasTimedOut, { for: 'the time limit of the attempt', everyMs: 500 })

    await bed.startWorker()

    expect(await bed.endOf(handle)).toMatchObject({ result: { outcome: 'done' } })
    expect(cloud.machine('w-1')).toMatchObject({ power: 'running', offering: 'large' })
  })
})
