import { afterAll, beforeAll, expect, it } from 'vitest'
import type { PlanReport } from '../../../src/api/activities.ts'
import { type Prometheus, startPrometheus } from '../../support/endpoints/prometheus.ts'
import { notesOf, warningsOf } from '../../support/plan-sentences.ts'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { beforeNth } from '../../support/rollout/workloads.ts'
import { untilHold } from '../../support/steering/holds.ts'

const pools = { worker: { offering: 'large' } }
const latest = (metric: string): string => `last_over_time(${metric}[1h])`
const gate = (name: string, query = latest(name)) => ({ name, endpoint: 'main', query, min: 0, max: 0.1 })

describeRollout('gates on a real Prometheus', { keepsWorker: true }, (bed) => {
  let prometheus: Prometheus
  beforeAll(async () => {
    prometheus = await startPrometheus()
  }, 600_000)
  afterAll(() => prometheus.stop())
  const stops = () => bed.acts().filter((act) => act.startsWith('stop'))

  async function start(): Promise<void> {
    await bed.startCluster({ workers: 2 })
    bed.access = { ...bed.access, namedEndpoints: { main: prometheus.endpoint } }
    await bed.startWorker()
  }

  it('the plan tries each query, and only numbers within the limits pass', async () => {
    await start()
    await prometheus.expose('fine 0.1\nidle NaN\nendless +Inf\nzones{zone="a"} 0.5\nzones{zone="b"} 0')
    const ofMetrics = ['fine', 'misspelt', 'idle', 'endless', 'zones'].map((name) => gate(name))
    const gates = [...ofMetrics, gate('scalar', '-1'), gate('syntax', 'sum('), gate('range', 'fine[5m]')]

    const plan: PlanReport = await (await bed.startType('planRollout', bed.spec({ pools, gates }))).result()

    const matching = (...patterns: RegExp[]) => patterns.map((pattern) => expect.stringMatching(pattern))
    expect(notesOf(plan).filter((note) => note.startsWith('gate'))).toEqual(matching(/fine passes with 0.1/))
    expect(warningsOf(plan).filter((note) => note.startsWith('gate'))).toEqual(
      matching(
        /misspelt is unknown: .*no series/,
        /idle is unknown: .*NaN/,
        /endless fails: Infinity/,
        /zones fails: 0.5 for .*zone="a".* above its max of 0.1/,
        /scalar fails: -1 is below/,
      ),
    )
    expect(plan.predictedFailures?.map(({ why }) => why)).toEqual(
      warningsOf(plan).filter((one) => one.startsWith('gate')),
    )
    expect(plan.refusals).toEqual(matching(/syntax.*parse error/, /range.*returns a range/))
  })

  it('refuses a bad query, an unknown endpoint and a short window before any change', async () => {
    await start()
    const windows = [{ start: '22:00', duration: '3m', timeZone: 'UTC' }]

    const ends = [
      await bed.roll({ pools, gates: [gate('syntax', 'sum(')] }),
      await bed.roll({ pools, hooks: { beforeDrain: 'main' }, windows }),
    ]

    expect(ends).toMatchObject([
      { type: 'SettingsRefused', message: expect.stringContaining('parse error') },
      { type: 'SettingsRefused', message: expect.stringMatching(/no webhook endpoint.*window of 6 min/) },
    ])
    expect([bed.acts(), await bed.record()]).toEqual([[], {}])
  })

  it('does not blame a failing gate on a rollout that has nothing to change or to prove', async () => {
    await start()
    await prometheus.expose('still_bad 0.5')

    const end = await bed.roll({ pools: { worker: { offering: 'small' } }, gates: [gate('still_bad')] })

    expect(end).toMatchObject({ result: { outcome: 'done', done: { count: 0 } } })
  })

  it('holds while a gate is unknown, and stops when it fails, after the node is back', async () => {
    await start()
    beforeNth(bed, 'startMachine', 1, () => prometheus.expose('errors 0.5'))
    const handle = await bed.start(bed.spec({ pools, gates: [gate('errors')], checkInterval: '1s' }))

    expect(await untilHold(handle, 'gate', /no series/)).toMatchObject({ command: 'noderoll cancel prod' })
    expect(bed.acts()).toEqual([])
    await prometheus.expose('errors 0')

    expect(await bed.endOf(handle)).toMatchObject({ type: 'GateFailed', result: { done: { names: ['w-1'] } } })
    expect([stops(), (await bed.nodes()).filter(isCordoned)]).toEqual([['stop w-1'], []])
  })
})
