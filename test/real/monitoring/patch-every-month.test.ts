import { expect, it } from 'vitest'
import { run } from '../../../scripts/cache.mjs'
import { ensureActionlint } from '../../../scripts/programs/actionlint.mjs'
import { ensurePrometheus } from '../../../scripts/programs/prometheus.mjs'
import { ensureShellCheck } from '../../../scripts/programs/shellcheck.mjs'
import { blockWith } from '../../support/recipes/monthly-page.ts'
import { folderWith } from '../../support/ssh/folder-with.ts'

it('actionlint and ShellCheck accept the GitHub workflow of the recipe', async () => {
  const workflow = blockWith('runs-on')
  const cwd = await folderWith({ 'good.yaml': workflow, 'bad.yaml': workflow.replace('3 "$URL"', '3 $URL') })
  const lint = async (file: string) =>
    run(await ensureActionlint(), ['-shellcheck', await ensureShellCheck(), file], { cwd })

  expect(await lint('good.yaml')).toBe('')
  await expect(lint('bad.yaml')).rejects.toThrow()
})

const daysAgo = (days: number, minutes = 120): string => `${-days * 86_400}+0x${minutes}`

// Prometheus has only two hours of data. Each entry is the series of one pod of kube-state-metrics.
it.each<[string, string[], boolean]>([
  ['no success ever', [], true],
  ['a success 41 days ago', [daysAgo(41), daysAgo(41)], true],
  ['five weeks between two first Tuesdays, and four nights', [daysAgo(39)], false],
  ['a late success', [`${daysAgo(41, 110)} ${daysAgo(0, 10)}`], false],
  ['a restart of the exporter', [`${daysAgo(20, 100)} stale`], false],
  [
    'a restart of the exporter while the patch is overdue',
    [`${daysAgo(41, 100)} stale`, `_x110 ${daysAgo(41, 10)}`],
    true,
  ],
  ['an exporter that stays down', [`${daysAgo(20, 30)} stale`], true],
])('the alert of the recipe judges %s', async (_, pods, fires) => {
  const series = (lease: string, values: string, pod: number) => ({
    series: `kube_lease_renew_time{namespace="kube-system",lease="${lease}",pod="${pod}"}`,
    values,
  })
  const test = {
    interval: '1m',
    input_series: [
      series('noderoll', daysAgo(0), 0),
      ...pods.map((one, pod) => series('noderoll-last-patch', one, pod)),
    ],
    promql_expr_test: [
      {
        expr: 'count(ALERTS{alertname="NoderollPatchOverdue",alertstate="firing"})',
        eval_time: '2h',
        exp_samples: fires ? [{ labels: '{}', value: 1 }] : [],
      },
    ],
  }
  const cwd = await folderWith({
    'rules.yaml': blockWith('alert:'),
    'test.yaml': JSON.stringify({ rule_files: ['rules.yaml'], tests: [test] }),
  })

  const { promtool } = await ensurePrometheus()
  expect(await run(promtool, ['test', 'rules', 'test.yaml'], { cwd })).toContain('SUCCESS')
})
