// The plan and the end of each typical drain. After a change of a text, run this file with --update, and read the diff.

import { stripVTControlCharacters } from 'node:util'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { drainStatusText } from '../../../src/cli/output/drain-status-text.ts'
import { KnownSpec } from '../../../src/cli/output/known-spec.ts'
import { foldLines, rowsOf } from '../../../src/cli/output/layout.ts'
import { planQuestion } from '../../../src/cli/output/plan-summary.ts'
import { planText } from '../../../src/cli/output/plan-text.ts'
import { failureText, resultText } from '../../../src/cli/output/result-text.ts'
import { warningsOf } from '../../support/plan-sentences.ts'
import { playDrains } from '../drain/case.ts'
import { type Asked, commandOf, type DrainStory, MOVE, newPool } from '../drain/story.ts'
import { DNS } from '../draw-test-pod.ts'
import { lateBudget } from './words.ts'

const [COLUMNS, MOST_ROWS] = [80, 14]
const WEB = { name: 'web', on: ['w-1', 'w-2', 'w-3', 'w-4'] }
const ADMIN = { name: 'admin', on: ['w-1'] }
const DB = { name: 'db', kind: 'StatefulSet', on: ['w-1'], volume: 'ReadWriteOnce' } as const
const SHOP = { nodes: 4, apps: [WEB, ADMIN, DB], hasNoControl: true } as const
const POOLS = { ...SHOP, apps: [WEB, ADMIN, DB, DNS], network: {}, added: newPool(3) }
const CLIENT = { ...WEB, uses: { app: 'db', symptom: 'crash' } } as const
const W1 = { names: ['w-1'] }

const ENDS: [string, Asked, Omit<DrainStory, 'steps'>][] = [
  ['drain', W1, SHOP],
  ['drain-tied-pod', W1, { ...SHOP, apps: [WEB, { ...DB, pinnedTo: 'w-1' }] }],
  [
    'drain-blocked',
    W1,
    {
      ...SHOP,
      apps: [WEB, { name: 'db', kind: 'StatefulSet', replicas: 2, pinnedTo: 'w-1', budget: true }],
      life: [lateBudget('db', 'w-1')],
    },
  ],
  [
    'drain-cancel',
    { names: ['w-1', 'w-2'] },
    {
      ...SHOP,
      apps: [WEB, ADMIN, { name: 'search', on: ['w-2'], start: 90 }],
      life: [{ what: 'cancel now', after: 'w-1 is empty', at: 45 }],
    },
  ],
  ['move', MOVE, POOLS],
  ['move-stop', MOVE, { ...POOLS, bad: { app: 'web', symptom: 'crash' } }],
  ['move-still-down', MOVE, { ...POOLS, apps: [CLIENT, DB, DNS], bad: { app: 'db', symptom: 'fails clients' } }],
  ['move-doubt', MOVE, { ...POOLS, cronJobs: [{ name: 'backup', pool: 'old' }], bad: { app: 'admin', symptom: 600 } }],
]

const streams = [process.stdout, process.stderr]
const before = streams.map(({ isTTY, columns }) => ({ isTTY, columns }))
beforeAll(() => void streams.map((stream) => Object.assign(stream, { isTTY: true, columns: COLUMNS })))
afterAll(() => void streams.map((stream, at) => Object.assign(stream, before[at])))

it.each(ENDS)('%s', async (name, asked, story) => {
  const [{ plan, result, statusAfter }] = await playDrains({
    ...story,
    steps: [{ do: 'drain', asked, looksAfter: true }],
  })
  if (!plan || !result || !statusAfter) throw new Error('the story has ended before its drain began')
  const knownSpec = new KnownSpec()
  knownSpec.useKubeconfig([])
  knownSpec.speakOfDrain()
  const shown = (text: string): string => stripVTControlCharacters(foldLines(knownSpec.completeCommands(text), COLUMNS))
  const warnings = result.warnings.filter((one) => !warningsOf(plan).includes(one))
  const end = shown(
    result.failed.length > 0 ? failureText(result, {}, knownSpec) : resultText({ ...result, warnings }, knownSpec),
  )
  const screen = [
    `$ ${commandOf(asked).join(' ')}`,
    shown(planText(plan, { knownSpec })),
    shown(`${planQuestion(plan, 'kube-system')} [y/N] y`),
    '…',
    end,
    '\n$ noderoll status',
    shown(drainStatusText(statusAfter, knownSpec)),
  ]

  await expect(`${screen.join('\n')}\n`).toMatchFileSnapshot(`../../screens/${name}.txt`)
  expect(rowsOf(end.split('\n'), COLUMNS)).toBeLessThanOrEqual(MOST_ROWS + 2 * (result.drain?.doubts?.length ?? 0))
})
