import { Temporal } from 'temporal-polyfill'
import { expect, it } from 'vitest'
import type { Progress } from '../../../src/core/progress.js'
import { isCordoned } from '../../support/rollout/batch-nodes.js'
import { describeRollout } from '../../support/rollout/describe-rollout.js'
import { timelineOf } from '../../support/steering/holds.js'

const pools = { worker: { offering: 'large' } }
const timeZone = 'America/New_York'

// This rollout needs a single run: after a continue-as-new, the dev server skips all skipped time once more.
describeRollout('a rollout with maintenance windows', {}, (bed) => {
  it('rolls in three weeks of windows, across midnight and a change of the clocks, with a bounded history', async () => {
    await bed.startCluster({ workers: 5 })
    await bed.startWorker()
    const now = Temporal.Now.zonedDateTimeISO(timeZone)
    const change = now.add({ days: 14 }).getTimeZoneTransition('next') ?? now
    const saturday = (weeks: number): string =>
      change
        .toPlainDate()
        .add({ days: weeks * 7 - 1 })
        .toString()
    const sunday = change.toPlainDate().toString()
    const windows = [{ days: ['Sat'], start: '23:00', duration: '4h', timeZone, except: [saturday(1)] }]
    const stages = [
      // This soak ends on the Wednesday before the first window of the test.
      { nodes: 1, ignoreWindows: true, soak: `${Math.round(now.until(change).total('hours')) - 11 * 24}h` },
      { nodes: 1, soak: '190m' },
      { nodes: 1, soak: '90m' },
      { nodes: 1, soak: '100m' },
    ]
    const spec = bed.spec({ pools, windows, stages, nodeDuration: '1h', checkInterval: '30d' })
    const estimates: (string | null)[] = []
    const cordoned = new Set<number>()
    bed.beforeStep = async (name) => {
      if (name === 'chooseNodes') cordoned.add((await bed.nodes()).filter(isCordoned).length)
      if (name === 'stopMachine') estimates.push((await handle.query<Progress>('progress')).expectedEnd)
    }

    const handle = await bed.startType('clusterRollout', spec, undefined, bed.skipping)
    const end = await bed.endOf(handle)

    const { timesOf, eventsPerRun } = await timelineOf(bed.client, handle)
    const localHour = (ms: number): string => new Date(ms).toLocaleString('sv', { timeZone }).slice(0, 13)
    expect(end).toMatchObject({ kind: 'completed', result: { done: { count: 5 } } })
    expect(timesOf('cordonNodes').slice(1).map(localHour)).toEqual([
      `${saturday(-1)} 23`,
      `${saturday(0)} 23`,
      `${sunday} 00`,
      `${saturday(2)} 23`,
    ])
    expect(localHour(Date.parse(estimates[1] ?? '') - 3_600_000)).toBe(`${saturday(2)} 23`)
    expect([...cordoned]).toEqual([0])
    expect(eventsPerRun.reduce((sum, events) => sum + events)).toBeLessThan(1000)
  })
})
