// Compares the archive with the installed npm package: their sizes, and the CPU time of a plan for three simulated nodes.
import { mkdir, mkdtemp, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { packArchive } from '../scripts/archive/pack.mjs'
import { run } from '../scripts/cache.mjs'
import { installPackage } from '../scripts/programs/installed-package.mjs'
import { startSimulatedCluster } from '../simulation/cluster.js'
import { embeddedControlPlane } from '../test/support/kubernetes/embedded-control-plane.js'
import { figure } from './figure.js'
import { sized } from './size.js'

const RUNS = sized({ full: 5, tiny: 1 })

const cwd = await mkdtemp(join(tmpdir(), 'noderoll-install-'))
const kubernetes = await embeddedControlPlane()
const cluster = await startSimulatedCluster({
  kubernetes: kubernetes.accessOf('admin'),
  cluster: 'bench',
  control: 0,
  machine: { offering: 'small' },
})
try {
  await Promise.all(['archive', 'npm'].map((name) => mkdir(join(cwd, name))))
  const file = await packArchive(cwd, false)
  await run('tar', ['-xzf', file, '--strip-components=1', '-C', 'archive'], { cwd })
  const installed = await installPackage(join(cwd, 'npm'))
  figure('install', 'archive_download', (await stat(file)).size / 1e6, 'MB')
  for (const [name, folder] of Object.entries({ archive: 'archive', npm: 'npm/node_modules' })) {
    const kib = Number.parseInt(await run('du', ['-sk', folder], { cwd }), 10)
    figure('install', `${name}_on_disk`, (kib * 1024) / 1e6, 'MB')
  }

  const spec = {
    cluster: 'bench',
    kubernetes: { kubeconfig: await kubernetes.kubeconfigFile() },
    machines: { provider: 'simulated', ...cluster.access },
    pools: { worker: { offering: 'medium' } },
    rollout: true,
  }
  await writeFile(join(cwd, 'rollout.yaml'), JSON.stringify(spec))
  const commands = { archive: ['archive/noderoll'], npm: [installed], npm_same_node: ['archive/bin/node', installed] }
  const rows = Object.entries(commands).map(([name, command]) => ({ name, command, seconds: [] as number[] }))
  for (let round = 0; round < RUNS; round++) {
    for (const { command, seconds } of rows) seconds.push(await cpuSecondsOfPlan(command))
  }
  for (const { name, seconds } of rows) {
    figure('install', `${name}_plan_cpu`, seconds.sort((a, b) => a - b)[Math.floor(RUNS / 2)] ?? Number.NaN, 's')
  }
} finally {
  await cluster.close()
  await kubernetes.close()
  await rm(cwd, { recursive: true })
}

/** Includes the Temporal server that the command starts and stops. */
async function cpuSecondsOfPlan(command: readonly string[]): Promise<number> {
  const env = { PATH: process.env.PATH, HOME: cwd, TEMPORAL_CLI: join(cwd, 'archive/bin/temporal') }
  const script = 'TIMEFORMAT="%U %S"; { time "$@" plan --local; } 2>&1'
  const output = await run('bash', ['-c', script, 'bash', ...command], { cwd, env })
  if (!output.includes('→ medium')) throw new Error(`${command.join(' ')} printed no plan: ${output}`)
  const [user, system] = output.split(/\s/).slice(-2)
  return Number(user) + Number(system)
}
