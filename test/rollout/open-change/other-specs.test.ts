import { expect, it } from 'vitest'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { offerings } from '../../support/open-change/bad-change.ts'
import { outcomeOf, sayEnd } from '../../support/open-change/ends.ts'
import { labelNodes } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { stopped } from '../../support/rollout/jobs.ts'
import { A, B } from '../../support/rollout/story-world.ts'

const APPROVAL = { approval: true, approvalTimeout: '1s' }

describeRollout('another spec, while a change is not approved', { keepsWorker: true }, (bed) => {
  it('changes its own pool, and skips the other pool with a warning', async () => {
    await bed.startCluster({ workers: 4 })
    await bed.startWorker()
    await labelNodes(bed, ['w-1', 'w-2', 'w-3'], { pool: 'a' })
    await labelNodes(bed, ['w-4'], { pool: 'b' })
    await bed.roll({ pools: { a: { ...A, offering: 'large', stages: [{ nodes: 1 }, APPROVAL] }, b: B } })

    const end = await bed.roll({ pools: { b: { ...B, offering: 'huge' } } })

    expect(offerings(bed)).toEqual(['large', 'small', 'small', 'huge'])
    expect(sayEnd(end)).toMatch(/^done; .*pool a\b/)
  })

  it('still needs the approval after a rollout that skipped the other nodes, also if it adds a window', async () => {
    await bed.startCluster({ workers: 2 })
    await bed.startWorker()
    const first = await bed.roll({
      pools: { worker: { offering: 'large' } },
      stages: [{ nodes: 1 }, APPROVAL],
      skipNodes: ['w-2'],
    })
    const start = new Date(Date.now() - 3_600_000).toISOString().slice(11, 16)

    const end = await bed.roll({ pools: {}, windows: [{ start, duration: '4h', timeZone: 'UTC' }] })

    expect([outcomeOf(first), outcomeOf(end), stopped(bed)]).toEqual(['done', 'ApprovalTimedOut', ['w-1']])
  })

  it('is refused if it reboots the pool', async () => {
    await bed.startCluster({ workers: 2 })
    await bed.startWorker()
    await bed.roll({ pools: { worker: { offering: 'large' } }, stages: [{ nodes: 1 }, APPROVAL] })

    const end = await bed.roll({ pools: { worker: {} }, reboot: true })

    expect([end.kind, stopped(bed)], sayEnd(end)).toEqual(['failed', ['w-1']])
  })

  it('does not spread the image by replacing the instances', async () => {
    const azure = new ScaleSetBed(bed)
    await azure.startScaleSets({ workers: { capacity: 2 } })
    await bed.startWorker()
    const first = await azure.roll({ pools: { worker: { imageVersion: '13.2.0' } }, stages: [APPROVAL] })

    const weekly = await azure.roll({ pools: { worker: {} }, reboot: 'replace' })

    expect([outcomeOf(first), weekly.kind], sayEnd(weekly)).toEqual(['ApprovalTimedOut', 'failed'])
    expect(azure.machines()).toEqual(['workers/0', 'workers/1'])
  })
})
