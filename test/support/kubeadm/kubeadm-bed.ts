import { spawn } from 'node:child_process'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect } from 'vitest'
import { parse, stringify } from 'yaml'
import { isReady } from '../cluster/cluster.ts'
import { underTraffic } from '../cluster/traffic.ts'
import { AGENT, WEB } from '../cluster/workloads.ts'
import { CommandProcess, type Ended } from '../rollout/command.ts'
import { stopLocalServer, temporalCli } from '../rollout/local-commands.ts'
import type { KubeadmCluster } from './kubeadm-cluster.ts'
import { watchingEtcd } from './quorum.ts'

export function installedCommand(): string {
  const program = process.env.NODEROLL_TEST_INSTALLED
  if (program === undefined) throw new Error('noderoll is not installed; run this test with npm run test:cluster')
  return program
}

/** An administrator of the kubeadm cluster, with the installed npm package and an empty home folder. */
export class KubeadmBed {
  readonly #cluster: KubeadmCluster
  readonly #home: string

  private constructor(cluster: KubeadmCluster, home: string) {
    this.#cluster = cluster
    this.#home = home
  }

  static async open(cluster: KubeadmCluster): Promise<KubeadmBed> {
    return new KubeadmBed(cluster, await mkdtemp(join(tmpdir(), 'noderoll-home-')))
  }

  async close(): Promise<void> {
    await stopLocalServer(this.#home)
    await rm(this.#home, { recursive: true, force: true })
  }

  /** Runs the installed command, and prints what an operator would see. */
  async noderoll(...args: string[]): Promise<Ended> {
    const { hosts, kubeconfig } = this.#cluster
    const PATH = [dirname(process.execPath), dirname(await temporalCli()), process.env.PATH].join(':')
    const env = { PATH, HOME: this.#home, KUBECONFIG: kubeconfig, ...hosts.environment }
    console.log(`$ noderoll ${args.join(' ')}`)
    const child = spawn(installedCommand(), args, { cwd: this.#home, env, stdio: ['ignore', 'pipe', 'pipe'] })
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => process.stdout.write(text))
    return await new CommandProcess(child).ended
  }

  /** Runs a task with the spec that `init` has written. `more` adds fields to a copy of it. */
  async runTask(args: readonly string[], more?: { verify?: object; [field: string]: unknown }): Promise<Ended> {
    const file = more === undefined ? 'rollout.yaml' : 'changed.yaml'
    if (more !== undefined) {
      const written = parse(await readFile(join(this.#home, 'rollout.yaml'), 'utf8'))
      const verify = { ...written.verify, ...more.verify }
      await writeFile(join(this.#home, file), stringify({ ...written, ...more, verify }))
    }
    return await this.noderoll('run', '--file', file, '--yes', '--task', ...args)
  }

  /** Checks that `web` loses no request, and that etcd keeps its quorum, while `action` runs. */
  async expectNoOutage(action: () => Promise<void>): Promise<void> {
    const began = performance.now()
    const [[, samples], traffic] = await underTraffic(this.#cluster, () => watchingEtcd(this.#cluster, action))
    const failures = traffic.failuresOf(WEB)
    const withoutQuorum = samples.filter(({ members }) => members.length < 2)
    const seconds = Math.round((performance.now() - began) / 1000)
    console.log(
      `${seconds} s: ${failures.length} of ${traffic.sentTo(WEB).length} requests failed; ` +
        `etcd had no quorum in ${withoutQuorum.length} of ${samples.length} samples`,
    )
    expect({ failures, withoutQuorum }).toEqual({ failures: [], withoutQuorum: [] })
  }

  /** Returns the nodes that are cordoned or not Ready. */
  async nodesOutOfService(): Promise<string[]> {
    const nodes = await this.#cluster.nodeObjects()
    return nodes.filter((node) => !isReady(node) || node.spec.unschedulable).map(({ metadata }) => metadata.name)
  }

  /** A broken node can be Ready, so this also starts a new pod on each node. */
  async expectAllToRun(): Promise<void> {
    expect(await this.nodesOutOfService()).toEqual([])
    expect(await this.#cluster.unsettledWorkloads()).toEqual([])
    const pods = (await this.#cluster.systemPods()).filter(({ metadata }) => metadata.deletionTimestamp === undefined)
    expect(pods.filter((pod) => !isReady(pod)).map(({ metadata }) => metadata.name)).toEqual([])
    await this.#cluster.deploy([{ ...AGENT, name: `probe-${Date.now()}` }])
  }

  /** Returns the nodes on which a command succeeds. */
  async nodesWhere(command: string): Promise<string[]> {
    const { nodes } = this.#cluster
    const answers = await Promise.all(nodes.map((node) => node.run(`if ${command}; then echo yes; fi`)))
    return nodes.filter((_, index) => answers[index]?.endsWith('yes')).map(({ name }) => name)
  }
}
