// Runs the command of the archive, or kubectl, against a real control plane.

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, readdir, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { ControlPlane } from '../../test/support/kubernetes/control-plane.ts'
import { CountingRelay } from '../counting-relay.ts'
import { installArchive } from '../drain/archive.ts'
import { Usage } from './usage.ts'

export type Tool = 'noderoll' | 'kubectl'

export interface Timed {
  readonly code: number | null
  readonly stdout: string
  readonly seconds: number
  /** From the start of the process. */
  readonly cordonSeconds: number
  readonly requests: number
  readonly listsOfPods: number
  readonly receivedMB: number
  /** Both count the Temporal server, too. */
  readonly cpuSeconds: number
  readonly cordonCpuSeconds: number
  readonly peakMB: number
  readonly peakWithServerMB: number
  readonly databaseMB: number
}

/** Each run has a new home folder, so noderoll also creates the database of its Temporal. */
export async function timed(
  kube: ControlPlane,
  tool: Tool,
  args: readonly string[],
  server = kube.url,
): Promise<Timed> {
  const [home, relay] = await Promise.all([mkdtemp(join(tmpdir(), 'noderoll-bench-')), CountingRelay.start(server)])
  try {
    const env = { PATH: process.env.PATH, HOME: home, KUBECONFIG: join(home, 'config') }
    await writeFile(env.KUBECONFIG, kube.kubeconfig('admin', relay.url.replace('https:', new URL(server).protocol)))
    const program = tool === 'kubectl' ? kube.kubectl : await installArchive(home)
    const [mark, startMs] = [await kube.audit.mark(), Date.now()]
    const child = spawn(program, args, { cwd: home, env, stdio: ['ignore', 'pipe', 'pipe'] })
    const usage = new Usage(child.pid ?? 0)
    const said = { stdout: '', stderr: '' }
    for (const name of ['stdout', 'stderr'] as const)
      child[name].setEncoding('utf8').on('data', (text: string) => {
        said[name] += text
      })
    const [code] = await once(child, 'close').finally(() => usage.stop())
    const seconds = (Date.now() - startMs) / 1000
    if (process.argv.includes('--verbose')) console.error(said.stdout, said.stderr)
    await kube.audit.settled()
    const sent = await kube.audit.since(mark, ({ userAgent }) => userAgent.split('/')[0] === tool)
    const cordon = sent.find(({ resource, requestBody }) => resource === 'nodes' && requestBody?.spec?.unschedulable)
    const isListOfPods = (uri: string): boolean =>
      /^\/api\/v1\/pods\?(?!.*(watch|continue|fieldSelector|detached|limit=1(&|$)))/.test(uri)
    return {
      code,
      stdout: code === 0 || said.stdout.startsWith('{') ? said.stdout : said.stdout + said.stderr,
      seconds,
      cordonSeconds: ((cordon?.time ?? Number.NaN) - startMs) / 1000,
      requests: sent.length,
      listsOfPods: sent.filter(({ uri }) => isListOfPods(uri)).length,
      receivedMB: relay.bytesReceived / 1e6,
      cpuSeconds: usage.cpuSecondsAt(Infinity),
      cordonCpuSeconds: usage.cpuSecondsAt(cordon?.time ?? Infinity),
      peakMB: usage.peakMB,
      peakWithServerMB: usage.peakWithServerMB,
      databaseMB: await megabytesOfDatabase(join(home, '.local/state/noderoll')),
    }
  } finally {
    relay.stop()
    await rm(home, { recursive: true })
  }
}

async function megabytesOfDatabase(folder: string): Promise<number> {
  const names = (await readdir(folder).catch(() => [])).filter((name) => name.startsWith('temporal.db'))
  const files = await Promise.all(names.map((name) => stat(join(folder, name))))
  return files.reduce((sum, { size }) => sum + size / 1e6, 0)
}
