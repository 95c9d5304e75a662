import { readdir, readFile } from 'node:fs/promises'
import { fileURLToPath } from 'node:url'
import { gunzipSync } from 'node:zlib'
import { defaultDataConverter } from '@temporalio/common'
import { historyFromJSON } from '@temporalio/common/proto-utils'
import { expect, it } from 'vitest'
import { GENERATION } from '../../../src/api/generation.ts'
import { planText } from '../../../src/cli/output/plan-text.ts'
import { generationIn } from '../../../src/client/generation-of-run.ts'
import { HistoryLog } from '../../../src/client/report/history-log.ts'
import { LAST_RELEASE, RELEASES } from '../../compatibility/releases.ts'
import '../../support/temporal/quiet-runtime.ts'
import { replay } from '../../support/temporal/replay.ts'

const FOLDER = fileURLToPath(new URL('../../histories/', import.meta.url))
const files = (await readdir(FOLDER)).filter((name) => name.endsWith('.json.gz')).sort()
const runs = await Promise.all(
  files.map(async (file) => {
    const history = historyFromJSON(JSON.parse(gunzipSync(await readFile(FOLDER + file)).toString()))
    const events = history.events ?? []
    const { workflowId, workflowType, continuedExecutionRunId } =
      events[0]?.workflowExecutionStartedEventAttributes ?? {}
    const isWhole = !continuedExecutionRunId && !events.at(-1)?.workflowExecutionContinuedAsNewEventAttributes
    return { file, history, events, workflowId: workflowId ?? '', type: workflowType?.name, isWhole }
  }),
)
const ofLastRelease = runs.filter(({ file }) => file.startsWith(LAST_RELEASE))

it('has a history of each release, and of each workflow of the last one', () => {
  expect(RELEASES.filter((release) => !files.some((file) => file.startsWith(release)))).toEqual([])
  expect(new Set(ofLastRelease.map(({ type }) => type))).toEqual(
    new Set([
      'acceptFailure',
      'clusterRollout',
      'clusterStatus',
      'nodeNotice',
      'planRollout',
      'releaseCluster',
      'sendNotification',
    ]),
  )
})

it('each run of the last release replays, unless the generation has been raised', async () => {
  const continued = ofLastRelease.filter(({ events }) => generationIn(events) === GENERATION)
  for (const { file, history, workflowId } of continued)
    await expect(replay({ history, workflowId }), file).resolves.toBeUndefined()

  expect(Math.max(...ofLastRelease.map(({ events }) => generationIn(events) ?? 0))).toBeLessThanOrEqual(GENERATION)
})

it.each(runs.filter(({ type, isWhole }) => type === 'clusterRollout' && isWhole))(
  '$file has a report, a plan and an end',
  async ({ events }) => {
    const log = new HistoryLog(defaultDataConverter)
    await log.addRun(events)

    const [report, progress] = [log.summary('2099-01-01T00:00:00.000Z'), log.progress('prod')]

    expect(report.outcome).not.toBe('running')
    expect(progress).toMatchObject({ phase: 'ended', outcome: expect.any(String) })
    expect(log.plan !== null || report.nodes.length === 0).toBe(true)
    expect(log.plan ? planText(log.plan, { verbose: true }) : '').not.toMatch(/undefined|NaN/)
  },
)
