import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { Cleanup } from '../demo/cleanup.ts'
import { startSimulatedCluster } from '../simulation/cluster.ts'
import { inParallel } from '../src/ports/in-parallel.ts'
import { type ControlPlane, startControlPlane } from '../test/support/kubernetes/control-plane.ts'
import { waitUntil } from '../test/support/wait.ts'
import { type Print, printer } from './disruption/requests.ts'
import { chooseArchive } from './drain/archive.ts'
import { paddedCluster } from './drain-time/padded-cluster.ts'
import { type Timed, type Tool, timed } from './drain-time/timed.ts'
import { LargeCluster, NODES_PER_STEP } from './large-cluster.ts'
import { sized } from './size.ts'

// Times `noderoll drain` of the archive beside kubectl, on a real control plane. See bench/README.md.
/** For each eviction, the API server reads all PDBs of the namespace. */
const APPS_PER_NAMESPACE = 10
const PATIENTLY = { timeoutMs: 1_800_000, everyMs: 1_000 }
const SHORTER = sized({ full: [], tiny: ['--ready-timeout', '1m'] })
const AS_REAL_KUBELETS = { leaseRenewMs: 10_000 }
const CASES = { rack, reads, large, huge, move }
const ALL = sized({
  full: ['rack=12', 'rack=40', 'reads=50', 'large=500', 'huge=5000', 'move=50', 'move=200'],
  tiny: ['rack=1', 'reads=2'],
})

const flag = { type: 'boolean' } as const
const { values, positionals } = parseArgs({
  options: { tiny: flag, verbose: flag, tool: { type: 'string' }, archive: { type: 'string' } },
  allowPositionals: true,
})
const TOOLS = (['kubectl', 'noderoll'] as const).filter((tool) => tool === (values.tool ?? tool))

await chooseArchive(values.archive)
for (const asked of positionals.length > 0 ? positionals : ALL) {
  const [name = '', size] = asked.split('=')
  if (!Object.hasOwn(CASES, name) || !(Number(size) > 0))
    throw new Error(`${asked} is no case; write one such as ${ALL.join(', ')}`)
  for (const tool of TOOLS.filter((one) => one === 'noderoll' || ['rack', 'large', 'huge'].includes(name))) {
    const cleanup = new Cleanup()
    try {
      const hasControllers = name !== 'large' && name !== 'huge'
      const kube = await startControlPlane({
        name: 'lab',
        controllerManager: hasControllers,
        scheduler: hasControllers,
      })
      cleanup.add(() => kube.stop())
      const print = printer('drain-time', `${name}_${size}_${tool}_`)
      await CASES[name as keyof typeof CASES]({ kube, tool, size: Number(size), print, cleanup })
    } finally {
      await cleanup.run()
    }
  }
}

interface Run {
  readonly kube: ControlPlane
  readonly tool: Tool
  readonly size: number
  readonly print: Print
  readonly cleanup: Cleanup
}

/** Half of the nodes. Each Deployment has four replicas and a PDB, and its pods need 15 s to start. */
async function rack(run: Run): Promise<void> {
  const { kube, tool, size, print } = run
  await addNodes(run, 2 * size)
  await addApps(kube, 5 * size, sized({ full: 15_000, tiny: 0 }))
  const startMs = Date.now()
  const own = tool === 'noderoll' ? ['--yes', ...SHORTER] : []
  printRun(print, await timed(kube, tool, ['drain', '-l', 'pool=old', '--ignore-daemonsets', ...own]))
  await untilReady(kube)
  print('until_ready', (Date.now() - startMs) / 1000, 's')
}

async function reads(run: Run): Promise<void> {
  await addNodes(run, run.size)
  await addApps(run.kube, 4, 0)
  for (const [name, args] of Object.entries({ dry_run: ['drain', 'w-1', '--dry-run'], status: ['status'] })) {
    const runs: Timed[] = []
    for (let count = 0; count < 5; count++) runs.push(succeeded(await timed(run.kube, 'noderoll', args)))
    const median = (key: 'seconds' | 'cpuSeconds'): number =>
      runs.map((one) => one[key]).sort((a, b) => a - b)[2] ?? Number.NaN
    run.print(name, median('seconds'), 's')
    run.print(`${name}_cpu`, median('cpuSeconds'), 's')
  }
}

/** One node with 30 pods, whose successors are Ready at once. */
async function large({ kube, tool, size, print, cleanup }: Run, server?: string): Promise<void> {
  const cluster = new LargeCluster('lab', kube)
  await cluster.start()
  cleanup.add(() => cluster.close())
  await cluster.growTo(size, 30)
  for (const machine of cluster.machines.slice(10, 11)) await cluster.makeOutOfDate(machine, 'large')
  printRun(
    print,
    await timed(
      kube,
      tool,
      ['drain', 'w-11', '--ignore-daemonsets', ...(tool === 'noderoll' ? ['--yes'] : [])],
      server,
    ),
  )
}

/** As `large`. An API server needs over 10 GB for 150,000 pods, so it stores only the first nodes with their pods. */
async function huge(run: Run): Promise<void> {
  const front = await paddedCluster(run.kube, run.size - NODES_PER_STEP)
  run.cleanup.add(() => front.stop())
  await large({ ...run, size: NODES_PER_STEP }, front.url)
}

/** Each old node has 30 pods. */
async function move(run: Run): Promise<void> {
  const { kube, size, print } = run
  await addNodes(run, 2 * size)
  const cordon = (unschedulable: boolean): Promise<unknown> =>
    inParallel(namesFrom(size + 1, size), 8, (name) =>
      kube.api.ok('PATCH', `/api/v1/nodes/${name}`, { spec: { unschedulable } }),
    )
  await cordon(true)
  await addApps(kube, Math.ceil((30 * size) / 4), 0)
  await cordon(false)
  printRun(
    print,
    await timed(kube, 'noderoll', ['drain', '-l', 'pool=old', '--to', 'pool=new', '--soak', '10s', '--yes']),
  )
}

async function addNodes({ kube, cleanup }: Run, workers: number): Promise<void> {
  const [offerings, machine] = [[{ name: 'small', cpu: 8, memoryMiB: 16_384 }], { offering: 'small', rootDiskGiB: 50 }]
  const options = { kubernetes: kube.accessOf('admin'), cluster: 'lab', control: 0, workers, offerings, machine }
  await cleanup.open(() =>
    startSimulatedCluster({ ...options, kubelets: AS_REAL_KUBELETS, readyTimeoutMs: PATIENTLY.timeoutMs }),
  )
  for (const [at, name] of namesFrom(1, workers).entries())
    await kube.api.ok('PATCH', `/api/v1/nodes/${name}`, {
      metadata: { labels: { pool: at < workers / 2 ? 'old' : 'new' } },
    })
}

async function addApps(kube: ControlPlane, count: number, startMs: number): Promise<void> {
  for (let at = 0; at < count; at++) {
    const [name, selector] = [`app-${at}`, { matchLabels: { app: `app-${at}` } }]
    const metadata = { labels: selector.matchLabels, annotations: { 'simulation.noderoll.io/start-ms': `${startMs}` } }
    const containers = [{ name: 'main', image: 'app:1', readinessProbe: { tcpSocket: { port: 80 } } }]
    const template = { metadata, spec: { terminationGracePeriodSeconds: 5, containers } }
    const team = `team-${Math.floor(at / APPS_PER_NAMESPACE)}`
    const create = (group: string, kind: string, spec: object): Promise<unknown> =>
      kube.api.ok('POST', `/apis/${group}/v1/namespaces/${team}/${kind}`, { metadata: { name }, spec })
    if (at % APPS_PER_NAMESPACE === 0) await kube.api.ok('POST', '/api/v1/namespaces', { metadata: { name: team } })
    await create('apps', 'deployments', { replicas: 4, selector, template })
    await create('policy', 'poddisruptionbudgets', { maxUnavailable: 1, selector })
  }
  await untilReady(kube)
  // noderoll does not yet trust a pod that has just started.
  await sleep(startMs === 0 ? 0 : 35_000)
}

function untilReady({ api }: ControlPlane): Promise<unknown> {
  const areReady = async (): Promise<boolean> =>
    (await api.list('/apis/apps/v1/deployments')).every(({ status }) => status.readyReplicas === 4)
  return waitUntil(areReady, { for: 'all pods', ...PATIENTLY })
}

function namesFrom(first: number, count: number): string[] {
  return Array.from({ length: count }, (_, at) => `w-${first + at}`)
}

function succeeded(run: Timed): Timed {
  if (run.code !== 0) throw new Error(`the command has ended with exit code ${run.code}:\n${run.stdout}`)
  return run
}

function printRun(print: Print, run: Timed): void {
  const { seconds, cordonSeconds, requests, listsOfPods, receivedMB, peakMB, databaseMB } = succeeded(run)
  print('duration', seconds, 's')
  print('until_cordon', cordonSeconds, 's')
  print('cpu_until_cordon', run.cordonCpuSeconds, 's')
  print('cpu', run.cpuSeconds, 's')
  print('requests', requests, 'requests')
  print('lists_of_pods', listsOfPods, 'lists')
  print('received', receivedMB, 'MB')
  print('peak_memory', peakMB, 'MB')
  if (databaseMB === 0) return
  print('peak_memory_with_server', run.peakWithServerMB, 'MB')
  print('temporal_database', databaseMB, 'MB')
}
