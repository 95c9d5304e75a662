import { expect, it } from 'vitest'
import { failure } from '../../../src/api/failures.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { outcomeOf, sayEnd } from '../../support/open-change/ends.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { stopped } from '../../support/rollout/jobs.ts'
import { beforeNth } from '../../support/rollout/workloads.ts'

const pools = { worker: {} }
const REBOOT = { pools, reboot: true }

describeRollout('a reboot after an unfinished one', { keepsWorker: true }, (bed) => {
  async function startCluster(): Promise<void> {
    await bed.startCluster({ workers: 2 })
    await bed.startWorker()
  }

  it('reboots all nodes if they have restarted for another change since', async () => {
    await startCluster()
    await bed.roll({ ...REBOOT, stages: [{ approval: true, approvalTimeout: '1s' }] })
    const resize = await bed.roll({ pools: { worker: { offering: 'large' } } })

    const end = await bed.roll(REBOOT)

    expect([resize, end].map(outcomeOf)).toEqual(['done', 'done'])
    expect(stopped(bed), sayEnd(end)).toEqual(['w-1', 'w-2', 'w-1', 'w-2'])
  })

  it('describes the nodes that are left as its change', async () => {
    await startCluster()
    await bed.roll({ ...REBOOT, limit: 1 })

    const end = await bed.roll(REBOOT)

    expect(end).toMatchObject({ result: { change: { nodes: 1, of: 2, pools: [{ kind: 'reboot', names: ['w-2'] }] } } })
  })

  it('reboots a named node that a trial has rebooted', async () => {
    await startCluster()
    await bed.roll({ ...REBOOT, limit: 1 })

    const end = await bed.roll({ ...REBOOT, nodes: ['w-1'] })

    expect([outcomeOf(end), stopped(bed)], sayEnd(end)).toEqual(['done', ['w-1', 'w-1']])
  })

  it('reboots no node twice after a cancel', async () => {
    await startCluster()
    beforeNth(bed, 'startMachine', 1, () => handle.signal('cancel'))
    const handle = await bed.start(bed.spec(REBOOT))
    const first = await bed.endOf(handle)

    const end = await bed.roll(REBOOT)

    expect([first, end].map(outcomeOf)).toEqual(['cancelled', 'done'])
    expect(stopped(bed)).toEqual(['w-1', 'w-2'])
  })

  it('counts the remaining nodes if it stops before it chooses one', async () => {
    await startCluster()
    await bed.roll({ ...REBOOT, limit: 1 })
    bed.beforeStep = async (step) => {
      if (step === 'chooseNodes') throw failure('PreflightFailed', 'the cluster was not ready')
    }

    const end = await bed.roll(REBOOT)

    expect(end).toMatchObject({ result: { account: { total: 2, changed: 1, outOfDate: 1 } } })
  })

  it('replaces no instance twice although a reboot ran in between', async () => {
    const azure = new ScaleSetBed(bed)
    await azure.startScaleSets({ workers: { capacity: 2 } })
    await bed.startWorker()
    await azure.roll({ pools, reboot: 'replace', limit: 1 })
    await azure.roll({ ...REBOOT, limit: 1 })

    const end = await azure.roll({ pools, reboot: 'replace' })

    expect(sayEnd(end)).toMatch(/^done/)
    expect(azure.deletions().map(({ machine }) => machine)).toEqual(['workers/0', 'workers/1'])
  })
})
