import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { ensurePrometheus } from '../../../scripts/programs/prometheus.mjs'
import type { Endpoint } from '../../../src/core/access/endpoints.ts'
import type { Sample } from '../../../src/ports/endpoints.ts'
import { httpEndpoints } from '../../../src/providers/endpoints/endpoints.ts'
import { deadline } from '../deadline.ts'
import { freePort } from '../run/ports.ts'
import { ProcessGroup } from '../run/processes.ts'
import { waitUntil } from '../wait.ts'
import { startReceiver } from './receiver.ts'

export interface Prometheus {
  readonly endpoint: Endpoint
  /**
   * Replaces the metrics of the test's own target. Resolves when Prometheus has stored them. A slow scrape hides them
   * until the next one, so query `last_over_time(metric[5m])` if a test needs them at once.
   */
  expose(metrics: string): Promise<void>
  query(promql: string): Promise<Sample[]>
  stop(): Promise<void>
}

export interface PrometheusOptions {
  /** `host:port` of each worker to scrape. */
  readonly workers?: readonly string[]
  /** The text of a rule file. */
  readonly rules?: string
}

/** Starts a real Prometheus on the loopback address. */
export async function startPrometheus({
  workers = [],
  rules = 'groups: []',
}: PrometheusOptions = {}): Promise<Prometheus> {
  const { prometheus: program } = await ensurePrometheus()
  const target = await startReceiver()
  const processes = new ProcessGroup('prometheus')
  const inFolder = (name: string): string => join(processes.folder, name)
  const config = {
    global: { scrape_interval: '1s', evaluation_interval: '1s' },
    rule_files: ['rules.yaml'],
    scrape_configs: [
      { job_name: 'test', static_configs: [{ targets: [new URL(target.url).host] }] },
      // Setups with several clusters add this label, which conflicts with that of noderoll.
      {
        job_name: 'noderoll',
        scrape_interval: '3s',
        static_configs: [{ targets: workers, labels: { cluster: 'management' } }],
      },
    ],
  }
  await writeFile(inFolder('rules.yaml'), rules)
  await writeFile(inFolder('config.yaml'), JSON.stringify(config))
  const address = `127.0.0.1:${await freePort()}`
  const endpoint: Endpoint = { type: 'prometheus', url: `http://${address}` }
  const query = (promql: string): Promise<Sample[]> => httpEndpoints({ endpoint }).query('endpoint', promql, deadline())
  await processes.start({
    name: 'prometheus',
    program,
    args: [
      `--config.file=${inFolder('config.yaml')}`,
      `--storage.tsdb.path=${inFolder('data')}`,
      `--web.listen-address=${address}`,
    ],
    ready: async () => void (await waitUntil(() => query('up'), { for: 'Prometheus to be ready' })),
  })
  let version = 0
  return {
    endpoint,
    query,
    expose: async (metrics) => {
      const body = `${metrics}\nexposed_version ${++version}\n`
      target.answer = () => ({ status: 200, headers: { 'content-type': 'text/plain; version=0.0.4' }, body })
      await waitUntil(async () => (await query('exposed_version'))[0]?.value === version, { for: 'the next scrape' })
    },
    stop: async () => {
      await processes.stop()
      await target.close()
    },
  }
}
