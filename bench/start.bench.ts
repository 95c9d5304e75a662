// Measures how soon the built command answers, on three simulated nodes. Each command starts its own Temporal server.
// `npm run bench -- start MAIN` measures the file dist/cli/main.js of another build.
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { promisify } from 'node:util'
import { ensureTemporalCli } from '../scripts/programs/temporal-cli.mjs'
import { startSimulatedCluster } from '../simulation/cluster.js'
import { embeddedControlPlane } from '../test/support/kubernetes/embedded-control-plane.js'
import { figure } from './figure.js'
import { sized } from './size.js'

const RUNS = sized({ full: 5, tiny: 1 })

interface Seconds {
  readonly firstLine: number
  readonly plan: number
}

const otherBuild = process.argv.slice(2).find((argument) => !argument.startsWith('--'))
if (otherBuild === undefined) await promisify(execFile)(process.execPath, ['scripts/build.mjs'])
const main = resolve(otherBuild ?? 'dist/cli/main.js')
const cwd = await mkdtemp(join(tmpdir(), 'noderoll-start-'))
const TEMPORAL_CLI = await ensureTemporalCli()
const env = { PATH: process.env.PATH, HOME: cwd, XDG_STATE_HOME: cwd, TEMPORAL_CLI }
const kubernetes = await embeddedControlPlane()
const cluster = await startSimulatedCluster({
  kubernetes: kubernetes.accessOf('admin'),
  cluster: 'bench',
  control: 0,
  machine: { offering: 'small' },
})
try {
  const found: Record<'plan' | 'run', Seconds[]> = { plan: [], run: [] }
  for (let run = 0; run < RUNS; run++) {
    const offering = run % 2 === 0 ? 'medium' : 'small'
    const spec = {
      cluster: 'bench',
      kubernetes: { kubeconfig: await kubernetes.kubeconfigFile() },
      machines: { provider: 'simulated', ...cluster.access },
      pools: { worker: { offering } },
      verify: { settle: 0 },
      rollout: true,
    }
    await writeFile(join(cwd, 'rollout.yaml'), JSON.stringify(spec))
    found.plan.push(await measure(['plan', '--local'], offering))
    found.run.push(await measure(['run', '--yes'], offering))
  }
  for (const [command, all] of Object.entries(found)) {
    figure('start', `${command}_until_first_line`, median(all.map(({ firstLine }) => firstLine)), 's')
    figure('start', `${command}_until_plan`, median(all.map(({ plan }) => plan)), 's')
  }
} finally {
  await cluster.close()
  await kubernetes.close()
  await rm(cwd, { recursive: true })
}

async function measure(args: readonly string[], offering: string): Promise<Seconds> {
  const beganAt = performance.now()
  const child = spawn(process.execPath, [main, ...args], { cwd, env })
  let [firstLine, plan, output] = [0, 0, '']
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text: string) => {
      const seconds = (performance.now() - beganAt) / 1000
      output += text
      firstLine ||= seconds
      if (output.includes(`→ ${offering}`)) plan ||= seconds
    })
  const [code] = await once(child, 'close')
  if (code !== 0 || plan === 0) throw new Error(`noderoll ${args.join(' ')} failed, or printed no plan: ${output}`)
  return { firstLine, plan }
}

function median(values: number[]): number {
  return values.sort((a, b) => a - b)[Math.floor(values.length / 2)] ?? Number.NaN
}
