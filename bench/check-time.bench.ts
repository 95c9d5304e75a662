import { spawn } from 'node:child_process'
import { rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Cleanup } from '../demo/cleanup.ts'
import { WORKERS } from '../demo/home/placement.ts'
import { HOME_SIZE, startHomeWorkloads } from '../demo/home/workloads.ts'
import { simulatedMachines } from '../demo/machines.ts'
import { SimulatedCloud } from '../simulation/cloud/cloud.ts'
import { KubeApi } from '../simulation/kube-api.ts'
import { installRelease, LAST_RELEASE } from '../test/compatibility/releases.ts'
import { type ControlPlane, startControlPlane } from '../test/support/kubernetes/control-plane.ts'
import { writeKubeconfig } from '../test/support/kubernetes/stand-in.ts'
import { startWithReader } from '../test/support/kubernetes/with-reader.ts'
import { CommandProcess, type Ended } from '../test/support/rollout/command.ts'
import { compile } from '../test/support/run/compile.ts'
import { figure } from './figure.ts'
import { listedCluster } from './listed-cluster.ts'
import { HEAP_OF_CHART } from './measured-worker.ts'
import { nodeCount, sized } from './size.ts'

// Measures `noderoll check` for the home cluster, and for the cluster of `large-plan`. See bench/README.md.
const NAME = 'check-time'
const NODES = nodeCount({ full: 5_000, tiny: 20 })
const RUNS = sized({ full: 5, tiny: 1 })
/** Without the last two, kubectl would stop at the bare pod, and repeat a refused eviction forever. */
const DRY_RUN = ['--dry-run=server', '--ignore-daemonsets', '--delete-emptydir-data', '--force', '--timeout=1s']

const cleanup = new Cleanup()
try {
  const [{ folder: compiled }, folder] = await Promise.all([compile(), cleanup.folder()])
  cleanup.add(() => rm(compiled, { recursive: true }))
  const kube = await startControlPlane({ name: NAME, controllerManager: false, scheduler: false })
  cleanup.add(() => kube.stop())
  const check = [join(compiled, 'src/cli/main.js'), 'check']
  await measureHome(check, kube.kubectl, folder)
  await measureLarge(check, kube, folder)
} finally {
  await cleanup.run()
}

async function measureHome(check: readonly string[], kubectl: string, folder: string): Promise<void> {
  const home = new Cleanup()
  try {
    const embedded = await home.open(startWithReader)
    const kubernetes = { url: embedded.url, ca: embedded.ca, token: embedded.token('admin') }
    await simulatedMachines({ ...HOME_SIZE, kubernetes, fail: null, folder }, home)
    await startHomeWorkloads(await home.open(async () => new KubeApi(kubernetes)), home)
    const env = { HOME: folder, KUBECONFIG: join(folder, 'home') }
    await writeFile(env.KUBECONFIG, embedded.kubeconfig())
    const own: number[] = []
    for (let run = 0; run < RUNS; run++)
      own.push((await timed(process.execPath, check, env, /kubectl drain fails on w-1, w-3/)).seconds)
    figure(NAME, 'home_seconds', median(own), 's')
    const dry = await timed(kubectl, ['drain', ...WORKERS, ...DRY_RUN], env, /node\/w-4 cordoned/)
    figure(NAME, 'home_kubectl_seconds', dry.seconds, 's')
  } finally {
    await home.run()
  }
}

async function measureLarge(check: readonly string[], kube: ControlPlane, folder: string): Promise<void> {
  const cloud = new SimulatedCloud()
  const large = cloud.state.offerings.find(({ name }) => name === 'large')
  if (large === undefined) throw new Error('the simulated cloud has no offering large')
  const machines = Array.from({ length: NODES }, (_, index) =>
    cloud.addMachine({ cluster: NAME, name: `w-${index + 1}`, type: 'worker', offering: large.name }),
  )
  const server = await listedCluster(kube, machines, large)
  cleanup.add(() => server.stop())
  const { path } = await writeKubeconfig(folder, { server: server.url })
  const NODE_OPTIONS = `${HEAP_OF_CHART} --import=${new URL('check/peak-memory.mjs', import.meta.url)}`
  const measure = async (name: string, command: readonly string[]): Promise<void> => {
    const env = { KUBECONFIG: path, NODE_OPTIONS }
    const { seconds, stderr } = await timed(process.execPath, command, env, /no drain is blocked/)
    figure(NAME, `${name}_seconds`, seconds, 's')
    figure(NAME, `${name}_cpu_seconds`, Number(/^cpu (\S+) s$/m.exec(stderr)?.[1]), 's')
    figure(NAME, `${name}_rss_mb`, Number(/^peak (\S+) MB$/m.exec(stderr)?.[1]), 'MB')
  }
  await measure('large', check)
  if (process.argv.includes('--with-release'))
    await measure('release', [(await installRelease(LAST_RELEASE)).command, 'check'])
}

async function timed(
  program: string,
  args: readonly string[],
  env: Readonly<Record<string, string>>,
  expected: RegExp,
): Promise<Ended & { readonly seconds: number }> {
  const began = performance.now()
  const ended = await new CommandProcess(spawn(program, args, { env })).ended
  if (!expected.test(ended.stdout)) throw new Error(`${program} printed ${ended.stdout}${ended.stderr}`)
  return { ...ended, seconds: (performance.now() - began) / 1000 }
}

function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? Number.NaN
}
