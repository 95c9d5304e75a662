import { readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { run } from '../scripts/cache.mjs'
import { startArmCluster } from '../simulation/arm/arm-cluster.js'
import { SimulatedScheduledEvents } from '../simulation/arm/scheduled-events.js'
import { Agents } from '../test/support/notices/agents.js'
import { compile } from '../test/support/run/compile.js'
import { waitUntil } from '../test/support/wait.js'
import { BenchBed } from './bed.js'
import { DEPLOYMENTS, deploy } from './deployment.js'
import { figure } from './figure.js'
import { sized } from './size.js'

// Measures the time from an event to the first eviction that the API server accepts, and the memory of `noderoll agent`.
// Each event appears right after a read of the agent, which is the worst moment.
const EVENTS = sized({ full: 10, tiny: 1 })
const PODS = sized({ full: 20, tiny: 2 })
const VM = 'w-1'

const bed = await BenchBed.open(sized({ full: 'real', tiny: 'embedded' }), { watchesNotices: true })
const { api, audit } = bed.kube
const kubernetes = bed.kube.accessOf('admin')
const cluster = await startArmCluster({ kubernetes, cluster: 'bench', workers: 1 })
const events = await SimulatedScheduledEvents.start(cluster.arm)
const agents = new Agents(events, kubernetes)
const { folder } = await compile()
try {
  const { pid } = await agents.startProcess(VM, join(folder, 'src/cli/main.js'))
  await deploy(api, 'bench', PODS, { terminationGracePeriodSeconds: 1 })
  const seconds: number[] = []
  const megabytes: number[] = []
  while (seconds.length < EVENTS) {
    seconds.push(await secondsToEviction())
    megabytes.push(await residentMegabytes(pid))
  }
  seconds.sort((a, b) => a - b)
  figure('notice', 'notice_to_eviction_seconds', seconds[Math.floor(EVENTS / 2)] ?? Number.NaN, 's')
  figure('notice', 'slowest_notice_to_eviction_seconds', Math.max(...seconds), 's')
  figure('notice', 'agent_rss_mb', Math.max(...megabytes), 'MB')
} finally {
  await agents.stop()
  await events.close()
  await cluster.close()
  await bed.close()
  await rm(folder, { recursive: true })
}

async function secondsToEviction(): Promise<number> {
  const from = await audit.mark()
  const { reads } = events
  await waitUntil(() => events.reads > reads, { for: 'a read of the agent', everyMs: 5 })
  const raisedAtMs = Date.now()
  const event = events.raise('Reboot', [VM])
  await waitUntil(() => event.status === 'Started', { for: 'the approval' })
  events.end(event)
  await waitUntil(async () => !(await api.ok('GET', `/api/v1/nodes/${VM}`)).spec.unschedulable, { for: 'the uncordon' })
  const ready = async (): Promise<number> => (await api.ok('GET', `${DEPLOYMENTS}/bench`)).status.readyReplicas
  await waitUntil(async () => (await ready()) === PODS, { for: 'the pods to return' })
  await audit.settled()
  const evictions = await audit.since(from, { subresource: 'eviction', code: 201 })
  if (evictions.length < PODS) throw new Error(`${evictions.length} of ${PODS} pods were evicted`)
  return (Math.min(...evictions.map(({ time }) => time)) - raisedAtMs) / 1000
}

async function residentMegabytes(pid: number): Promise<number> {
  const kibibytes =
    process.platform === 'linux'
      ? /VmHWM:\s*(\d+)/.exec(await readFile(`/proc/${pid}/status`, 'utf8'))?.[1]
      : await run('ps', ['-o', 'rss=', '-p', String(pid)])
  return (Number(kibibytes) * 1024) / 1e6
}
