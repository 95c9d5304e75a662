import { readFile } from 'node:fs/promises'
import { expect, it, onTestFinished } from 'vitest'
import { ensurePrometheus } from '../../../scripts/programs/prometheus.mjs'
import { startPrometheus } from '../../support/endpoints/prometheus.ts'
import { startReceiver } from '../../support/endpoints/receiver.ts'
import { CommandBed } from '../../support/rollout/command.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { freePort } from '../../support/run/ports.ts'
import { workflowBundle } from '../../support/temporal/bundle.ts'
import { waitUntil } from '../../support/wait.ts'

const monitoringFile = (name: string): Promise<string> =>
  readFile(new URL(`../../../deploy/monitoring/${name}`, import.meta.url), 'utf8')

describeRollout('the metrics in a real Prometheus', {}, (bed) => {
  it('are the same on two workers and after a restart, and feed the alerts and the dashboard', async () => {
    await bed.startCluster({ workers: 3 })
    const receiver = await startReceiver()
    const commands = await CommandBed.open({ TEMPORAL_ADDRESS: bed.address, TEMPORAL_NAMESPACE: bed.namespace })
    const [first, second] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`]
    const prometheus = await startPrometheus({ workers: [first, second], rules: await monitoringFile('alerts.yaml') })
    onTestFinished(async () => void (await Promise.all([commands.close(), prometheus.stop(), receiver.close()])))
    const env = {
      NODEROLL_WORKFLOW_BUNDLE: (await workflowBundle()).codePath,
      NODEROLL_ACCESS_FILE: await commands.file('access.yaml', {
        ...bed.access,
        namedEndpoints: { a: receiver.webhook },
      }),
      NODEROLL_UI_ADDRESS: 'https://temporal.example.com',
    }
    const startWorker = (address: string) =>
      commands.start(['worker', '--task-queue', bed.taskQueue], { ...env, NODEROLL_METRICS_ADDRESS: address })
    const until = (query: string) =>
      waitUntil(async () => (await prometheus.query(query))[0], { for: query, timeoutMs: 180_000, everyMs: 300 })
    const scrape = (address: string): Promise<string> =>
      waitUntil(
        async () => {
          const text = await (await fetch(`http://${address}/metrics`)).text()
          return (
            text.includes('state="done",noderoll_cluster="prod"} 2') &&
            (text.match(/^(# \w+ )?noderoll_.*\n/gm) ?? []).join('')
          )
        },
        { for: `two finished nodes at ${address}`, timeoutMs: 180_000 },
      )
    const old = startWorker(first)
    const handle = await bed.start(
      bed.spec({ pools: { worker: { offering: 'large' } }, notify: ['a'], machineTimeout: '5m' }),
    )
    const off = until('noderoll_machine_off_timestamp_seconds{node="w-2"}').then(() => handle.signal('pause'))
    bed.cluster.cloud.onRequest({ call: 'start', machine: 'w-2' }, () => off)
    await off
    const before = await scrape(first)

    old.signal('SIGTERM')
    await old.ended
    for (const address of [first, second]) startWorker(address)

    expect([await scrape(first), await scrape(second)]).toEqual([before, before])
    expect(before).toContain(
      'noderoll_hold_start_timestamp_seconds{cluster="prod",kind="pause",noderoll_cluster="prod"}',
    )
    expect(before).not.toContain('machine_off')
    const { promtool } = await ensurePrometheus()
    const lint = ['-c', '"$0" check metrics < "$1"', promtool, await commands.file('metrics.txt', before)]
    expect(await commands.runProgram('sh', lint)).toMatchObject({ code: 0, stderr: '' })
    const page = `https://temporal.example.com/namespaces/${bed.namespace}/workflows/cluster-rollout%2Fprod`
    const link = expect.stringMatching(`^${page}/[\\w-]{36}/(user-metadata|history)$`)
    expect(receiver.calls[0]).toMatchObject({ isSigned: true, body: { data: { link } } })

    await until('count(noderoll_nodes{state="done"}) == 2 and on () temporal_num_pollers')
    const dashboard = JSON.parse((await monitoringFile('dashboard.json')).replaceAll('$cluster', 'prod'))
    const queries: string[] = dashboard.panels.map(({ targets }: { targets: [{ expr: string }] }) => targets[0].expr)
    // Each panel has had data at some time. Only notices have not happened.
    for (const query of queries)
      await until(query.includes('notices') ? `absent(${query})` : `last_over_time((${query})[20m:500ms])`)
    await until(
      `count(noderoll_nodes{state="done"}) == 2 and sum(${queries.find((one) => one.includes('_nodes'))}) == 2`,
    )

    await handle.terminate()
    await until(
      'ALERTS{alertname="NoderollRolloutFailed", cluster="prod"} unless on () noderoll_hold_start_timestamp_seconds',
    )
  })
})
