import type { WorkflowHandle } from '@temporalio/client'
import { expect, it } from 'vitest'
import { planText } from '../../../src/cli/output/plan-text.ts'
import type { Progress } from '../../../src/core/model/progress.ts'
import { headline } from '../../../src/core/monitoring/headline.ts'
import { offerings } from '../../support/open-change/bad-change.ts'
import { outcomeOf, rollRepeatedly, sayEnd } from '../../support/open-change/ends.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { planOf, stopped } from '../../support/rollout/jobs.ts'
import { useTimeSkipping } from '../../support/run/parts.ts'
import { timelineOf, untilHold } from '../../support/steering/holds.ts'

const pools = { worker: { offering: 'large' } }
const CANARY = { nodes: 1, soak: '1s', ignoreWindows: true }

function windowsOpeningIn(hours: number) {
  const start = new Date(Date.now() + hours * 3_600_000).toISOString().slice(11, 16)
  return [{ start, duration: '4h', timeZone: 'UTC' }]
}

async function approve(handle: WorkflowHandle): Promise<void> {
  const { stage } = await untilHold(handle, 'approval')
  await handle.executeUpdate('approve', { args: [{ stage, by: 'ops' }] })
}

useTimeSkipping()

describeRollout('the stages of an unfinished change', { keepsWorker: true }, (bed) => {
  it('keep each retry at the canary until a person approves', async () => {
    await bed.startCluster({ workers: 3 })
    await bed.startWorker()
    const spec = (approvalTimeout: string) =>
      bed.spec({ pools, stages: [CANARY, { approval: true, approvalTimeout }], checkInterval: '1s' })

    const outcomes = await rollRepeatedly(bed, spec('1s'), 3)

    expect(outcomes).toEqual(['ApprovalTimedOut', 'ApprovalTimedOut', 'ApprovalTimedOut'])
    expect(stopped(bed)).toEqual(['w-1'])

    const handle = await bed.start(spec('5m'))
    await approve(handle)

    expect(sayEnd(await bed.endOf(handle))).toMatch(/^done/)
    expect(stopped(bed)).toEqual(['w-1', 'w-2', 'w-3'])
  })

  it.each(['cancel', 'terminate'])('keep the passed soak, the approval and the window after a %s', async (how) => {
    await bed.startCluster({ workers: 3 })
    await bed.startWorker()
    const rules = { pools, stages: [CANARY, { approval: true, approvalTimeout: '5m' }], checkInterval: '1s' }
    const closed = bed.spec({ ...rules, windows: windowsOpeningIn(12) })
    const first = await bed.start(closed)
    await approve(first)
    await untilHold(first, 'window')
    await (how === 'cancel' ? first.signal('cancel') : first.terminate())
    await bed.endOf(first)

    const plan = planText(await planOf(bed, closed))
    expect(plan).toContain('stages: 2 nodes\n')
    expect(plan).not.toContain('approval')

    const retry = await bed.startType('clusterRollout', closed, undefined, bed.skipping)
    const end = await bed.endOf(retry)

    const { timesOf } = await timelineOf(bed.client, retry)
    const waitedMs = Math.min(...timesOf('stopMachine')) - Math.min(...timesOf('takeLease'))
    expect(sayEnd(end)).toMatch(/^done/)
    expect([timesOf('checkSoak'), Math.round(waitedMs / 3_600_000)]).toEqual([[], 12])
    expect(stopped(bed)).toEqual(['w-1', 'w-2', 'w-3'])
  })

  it('apply to a spec that names no pool', async () => {
    await bed.startCluster({ workers: 3 })
    await bed.startWorker()
    await bed.roll({ pools, stages: [{ nodes: 1 }, { approval: true, approvalTimeout: '1s' }] })

    expect(planText(await planOf(bed, bed.spec({})))).toMatch(/plus approvals.*stages: approval, 2 nodes/s)
    expect(outcomeOf(await bed.roll({}))).toBe('ApprovalTimedOut')
    expect(stopped(bed)).toEqual(['w-1'])
  })

  it('do not show the later nodes as left out while a retry checks the earlier ones', async () => {
    await bed.startCluster({ workers: 4 })
    await bed.startWorker()
    const rules = { pools, stages: [{ nodes: 1, soak: '1h' }], checkInterval: '20m' }
    const untilSoak = async (more: object): Promise<string> => {
      const handle = await bed.start(bed.spec({ ...rules, ...more }))
      await untilHold(handle, 'soak')
      const progress = await handle.query<Progress>('progress')
      await handle.signal('cancel')
      await bed.endOf(handle)
      return headline(progress)
    }
    await untilSoak({})

    expect(await untilSoak({})).toBe('waiting, 0 done, 3 to go')
    expect(await untilSoak({ limit: 1 })).toBe('waiting, 0 done, 1 to go, 2 left out')
  })

  it('need a new approval for other settings', async () => {
    await bed.startCluster({ workers: 3 })
    await bed.startWorker()
    const stages = (approvalTimeout: string) => [
      { nodes: 1, ignoreWindows: true },
      { approval: true, approvalTimeout },
    ]
    const first = await bed.start(bed.spec({ pools, stages: stages('5m'), windows: windowsOpeningIn(12) }))
    await approve(first)
    await untilHold(first, 'window')
    await first.signal('cancel')
    await bed.endOf(first)

    const end = await bed.roll({ pools: { worker: { offering: 'huge' } }, stages: stages('1s') })

    expect([outcomeOf(end), offerings(bed)]).toEqual(['ApprovalTimedOut', ['huge', 'small', 'small']])
  })
})
