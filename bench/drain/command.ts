import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { run } from '../../scripts/cache.mjs'
import { ROOT } from '../../scripts/install.mjs'
import { ensureTemporalCli } from '../../scripts/programs/temporal-cli.mjs'
import type { KubeObject } from '../../simulation/kube-api.ts'
import { isReady, type PodObject } from '../../simulation/kubelets/pod-object.ts'
import { watchLoop } from '../../simulation/kubelets/watch-loop.ts'
import type { RealCluster } from '../../test/support/cluster/real-cluster.ts'
import { installArchive } from './archive.ts'

/** Runs the command as an administrator, and returns its exit code. It starts its own Temporal. */
export type Noderoll = (args: readonly string[]) => Promise<number | null>

export interface Drained {
  readonly code: number | null
  /** From the start of the process. */
  readonly firstCordonSeconds: number
  /** From the Ready of the last new pod to the end of the process. */
  readonly afterReadySeconds: number
}

export function buildCommand(): Promise<string> {
  return run(process.execPath, ['scripts/build.mjs'], { cwd: ROOT })
}

const homeOf = ({ hosts }: RealCluster): string => join(hosts.folder, 'user')

export async function installNoderoll(cluster: RealCluster): Promise<Noderoll> {
  const program = await installArchive(homeOf(cluster))
  return (args) => runAsUser(cluster, program, args, {})
}

function builtNoderoll(cluster: RealCluster): Noderoll {
  return async (args) =>
    runAsUser(cluster, process.execPath, [join(ROOT, 'dist/cli/main.js'), ...args], {
      TEMPORAL_CLI: await ensureTemporalCli(),
    })
}

async function runAsUser(
  cluster: RealCluster,
  program: string,
  args: readonly string[],
  more: NodeJS.ProcessEnv,
): Promise<number | null> {
  const home = homeOf(cluster)
  await mkdir(home, { recursive: true })
  const env = { PATH: process.env.PATH, HOME: home, KUBECONFIG: cluster.kubeconfig, ...more }
  const child = spawn(program, args, { cwd: home, env, stdio: ['ignore', process.stderr, process.stderr] })
  const [code] = await once(child, 'close')
  return code
}

/** Runs `noderoll drain --yes`. The times come from a watch. */
export async function drainWithNoderoll(
  cluster: RealCluster,
  args: readonly string[],
  noderoll: Noderoll = builtNoderoll(cluster),
): Promise<Drained> {
  const { api } = cluster
  let [cordonedAt, readyAt] = [Number.NaN, Number.NaN]
  const seeNode = ({ spec }: KubeObject): void => {
    if (spec.unschedulable && Number.isNaN(cordonedAt)) cordonedAt = performance.now()
  }
  const path = '/api/v1/namespaces/default/pods'
  const known = new Set((await api.list(path)).map(({ metadata }) => metadata.uid))
  const seePod = (pod: PodObject): void => {
    if (!isReady(pod) || known.has(pod.metadata.uid)) return
    known.add(pod.metadata.uid)
    readyAt = performance.now()
  }
  const stop = new AbortController()
  const watch = <T extends KubeObject>(of: string, see: (object: T) => void): Promise<void> =>
    watchLoop<T>(api, of, {}, { onList: (all) => all.forEach(see), onChange: (_, one) => see(one) }, stop.signal)
  const loops = [watch('/api/v1/nodes', seeNode), watch(path, seePod)]

  const startedAt = performance.now()
  const code = await noderoll(['drain', ...args, '--yes']).finally(() => stop.abort())
  const endedAt = performance.now()
  await Promise.all(loops)
  return { code, firstCordonSeconds: (cordonedAt - startedAt) / 1000, afterReadySeconds: (endedAt - readyAt) / 1000 }
}

export function drainWithKubectl(cluster: RealCluster, node: string): Promise<string> {
  return cluster.kubectl('drain', node, '--ignore-daemonsets', '--timeout=5m')
}
