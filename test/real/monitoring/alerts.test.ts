import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { parse } from 'yaml'
import { run } from '../../../scripts/cache.mjs'
import { ensureHelm } from '../../../scripts/programs/helm.mjs'
import { ensurePrometheus } from '../../../scripts/programs/prometheus.mjs'

const DEPLOY = fileURLToPath(new URL('../../../deploy', import.meta.url))

async function render(template: string, values: string) {
  return parse(await run(await ensureHelm(), ['template', DEPLOY, '-s', `templates/${template}`, '--set', values]))
}

let folder: string
// The first run builds Helm.
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'noderoll-alerts-'))
  const { spec } = await render('alerts.yaml', 'alerts.enabled=true,alerts.stuckMinutes=20,alerts.machineOffMinutes=10')
  await writeFile(join(folder, 'rules.yaml'), JSON.stringify(spec))
}, 1_200_000)
afterAll(() => rm(folder, { recursive: true, force: true }))

const PROGRESS = 'rollout_progress_timestamp_seconds'
const STEP = 'node_step_start_timestamp_seconds node="w-1"'
const OFF = 'machine_off_timestamp_seconds node="w-1"'
const hold = (kind: string): string => `hold_start_timestamp_seconds kind="${kind}"`
const minutesAgo = (minutes: number): number => (30 - minutes) * 60

/** The rollout of prod from a worker of an older version, and beside a target label `cluster`. */
const SOURCES = ['cluster="prod"', 'cluster="management",noderoll_cluster="prod"']
/** The planned hold of another cluster must silence nothing. */
const OTHER_HOLD = 'noderoll_hold_start_timestamp_seconds{cluster="management",noderoll_cluster="dev",kind="window"}'

it.each<[string, Record<string, number>, string[]]>([
  ['no rollout', {}, []],
  ['a normal rollout', { [PROGRESS]: minutesAgo(19), [STEP]: minutesAgo(19), [OFF]: minutesAgo(9) }, []],
  ['no progress', { [PROGRESS]: minutesAgo(21) }, ['RolloutStuck']],
  ['one slow node among others', { [PROGRESS]: minutesAgo(1), [STEP]: minutesAgo(21) }, ['RolloutStuck']],
  ['a wait for a window', { [PROGRESS]: 0, [hold('window')]: 0 }, []],
  ['a slow node during a pause', { [PROGRESS]: 0, [STEP]: 0, [hold('pause')]: 0 }, ['RolloutStuck']],
  ['a soak', { [PROGRESS]: 0, [hold('soak')]: 0, 'hold_end_timestamp_seconds kind="soak"': 3_600 }, []],
  ['an extended soak', { [PROGRESS]: 0, [hold('soak')]: 0 }, ['RolloutStuck']],
  ['a gate that stays closed', { [PROGRESS]: 0, [hold('gate')]: 0 }, ['RolloutStuck']],
  ['a machine that stays off', { [OFF]: minutesAgo(11) }, ['MachineOffTooLong']],
  ['a failure', { 'rollout_status status="failed"': 1 }, ['RolloutFailed']],
  ['a cancellation', { 'rollout_status status="cancelled"': 1 }, []],
  ['a failing workflow task', { rollout_responding: 0 }, ['RolloutNotResponding']],
  ['an outage of Temporal', { temporal_up: 0 }, ['WorkersDown']],
])('the chart with two workers sends the right alerts for %s', async (_, values, alerts) => {
  const seriesOf = (source: string): [string, number][] =>
    Object.entries({ temporal_up: 1, ...values }).flatMap(([metric, value]) => {
      const [name, label = ''] = metric.split(' ')
      return ['a', 'b'].map((pod): [string, number] => [`noderoll_${name}{${source},pod="${pod}",${label}}`, value])
    })
  const firing = {
    expr: 'count by (alertname, cluster) (ALERTS{alertstate="firing"})',
    eval_time: '30m',
    exp_samples: alerts.map((alert) => ({
      labels: `{alertname="Noderoll${alert}"${alert === 'WorkersDown' ? '' : ',cluster="prod"'}}`,
      value: 1,
    })),
  }
  const tests = SOURCES.map((source) => ({
    interval: '1m',
    input_series: [...seriesOf(source), [OTHER_HOLD, 0]].map(([series, value]) => ({
      series,
      values: `${value}+0x30`,
    })),
    promql_expr_test: [firing],
  }))
  await writeFile(join(folder, 'test.yaml'), JSON.stringify({ rule_files: ['rules.yaml'], tests }))

  const { promtool } = await ensurePrometheus()
  expect(await run(promtool, ['test', 'rules', 'test.yaml'], { cwd: folder })).toContain('SUCCESS')
})

it("the chart contains the dashboard, with the label of Grafana's sidecar", async () => {
  const { metadata, data } = await render('dashboard.yaml', 'dashboard.enabled=true')

  expect(metadata.labels).toEqual({ grafana_dashboard: '1' })
  expect(data['noderoll.json'].trim()).toBe((await readFile(join(DEPLOY, 'monitoring/dashboard.json'), 'utf8')).trim())
})
