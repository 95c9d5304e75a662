// The whole screen at each typical end. After a change of a text, run this file with --update, and read the diff.
import { stripVTControlCharacters } from 'node:util'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { KnownSpec } from '../../../src/cli/output/known-spec.ts'
import { foldLines, rowsOf } from '../../../src/cli/output/layout.ts'
import { planText } from '../../../src/cli/output/plan-text.ts'
import { failureText, resultText } from '../../../src/cli/output/result-text.ts'
import { statusText } from '../../../src/cli/output/status-text.ts'
import { DNS } from '../draw-test-pod.ts'
import { Player } from '../player.ts'
import { PATCHED } from '../sizes.ts'
import type { End, Story } from '../story.ts'
import { lateBudget } from './words.ts'

const [COLUMNS, ROWS, USUAL_STOP] = [80, 24, 12]
const WEB = { name: 'web', on: ['w-1', 'w-2', 'w-3', 'w-4'] }
const DB = { name: 'db', kind: 'StatefulSet', on: ['w-2'], volume: 'ReadWriteOnce' } as const
const SHOP = { nodes: 4, apps: [WEB, DB], hasNoControl: true } as const
const CRASH = { app: 'db', symptom: 'crash' } as const
const NETWORK = {
  ...SHOP,
  network: {},
  bad: { symptom: 'no network' },
  spec: { verify: { testPod: {} } },
} as const
const HOSTS = { provider: 'ssh', nodes: ['w-1', 'w-2', 'w-3', 'w-4'] }

const ENDS: [string, Story][] = [
  ['success', { ...SHOP, apps: [WEB] }],
  ['success-with-outage', SHOP],
  ['cancel', { ...SHOP, life: [{ what: 'cancel', after: 'w-3 is cordoned' }] }],
  [
    'blocked-drain',
    {
      ...SHOP,
      apps: [WEB, { ...DB, replicas: 2, on: undefined, volume: undefined, pinnedTo: 'w-3', budget: true }],
      life: [lateBudget('db', 'w-1')],
    },
  ],
  ['crash', { ...SHOP, bad: CRASH }],
  ['crash-still-down', { ...SHOP, apps: [WEB, { ...DB, pinnedTo: 'w-2' }], bad: CRASH }],
  ['broken-network', { ...NETWORK, apps: [WEB, DNS, { name: 'ingress', kind: 'DaemonSet' }] }],
  ['second-stop', { ...NETWORK, apps: [WEB, DNS, { ...DB, on: ['w-1'], pinnedTo: 'w-1' }], runs: [{}, {}] }],
  ['dead-machine', { ...SHOP, life: [{ what: 'node dies', on: 'w-3', after: 'w-3 returns', at: 1 }] }],
  ['bad-patch', { ...SHOP, bad: { ...CRASH, size: PATCHED }, spec: { machines: HOSTS, pools: {}, task: 'patch' } }],
]

const player = new Player()
const streams = [process.stdout, process.stderr]
const before = streams.map(({ isTTY, columns }) => ({ isTTY, columns }))
beforeAll(() => void streams.map((stream) => Object.assign(stream, { isTTY: true, columns: COLUMNS })))
afterAll(() => void streams.map((stream, at) => Object.assign(stream, before[at])))

it.each(ENDS)('%s', async (name, story) => {
  const runs = (story.runs ?? [{}]).map((run) => ({ ...run, looksAfter: true }) as const)
  const end = (await player.play({ ...story, runs })).ends.at(-1) as End
  const screens = screensOf(end, name === 'bad-patch' ? ['--task', 'patch'] : [])

  const text = screens.map(([command, lines]) => [`$ noderoll ${command}`, ...lines].join('\n')).join('\n\n')
  await expect(`${text}\n`).toMatchFileSnapshot(`../../screens/${name}.txt`)
  // The judge calls each stop of a good change needless, also that for a dead machine.
  expect(end.wrongs.filter(({ kind }) => kind !== 'needless_stops')).toEqual([])
  const [run = 0, status, plan] = screens.map(([, lines]) => rowsOf(lines, COLUMNS))
  expect(run).toBeLessThanOrEqual(USUAL_STOP)
  expect(Math.max(status ?? 0, plan ?? 0)).toBeLessThan(ROWS)
})

function screensOf({ result, statusAfter: status, planAfter: plan }: End, job: string[]): [string, string[]][] {
  if (!result || !status || !plan) throw new Error('the story has ended before its rollout began')
  const knownSpec = new KnownSpec()
  knownSpec.use('rollout.yaml')
  const command = ['noderoll', 'run', '--file', 'SPEC', ...job]
  // The story's workflow has no memo, so its open changes advise the command for shared workers.
  const shown = (text: string): string[] =>
    stripVTControlCharacters(foldLines(knownSpec.completeCommands(text), COLUMNS))
      .replaceAll('noderoll start', 'noderoll run')
      .split('\n')
  const hasFailed = result.failed.length > 0
  const end = hasFailed
    ? failureText(result, { command }, knownSpec)
    : resultText({ ...result, warnings: [] }, knownSpec)
  return [
    [['run', ...job].join(' '), shown(end)],
    ['status', shown(statusText(status, knownSpec))],
    [['plan', ...job].join(' '), shown(planText(plan, { knownSpec }))],
    ...(hasFailed ? [['status --verbose', shown(statusText(status, knownSpec, true))] as [string, string[]]] : []),
  ]
}
