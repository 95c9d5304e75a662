import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { parse } from 'yaml'
import type { Access } from '../../../src/core/access/access.ts'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import { TEST_ACCESS } from '../rollout/access.ts'
import type { Installation as Build } from '../rollout/command-worker.ts'
import { compile } from '../run/compile.ts'
import { freePort } from '../run/ports.ts'
import { ProcessGroup } from '../run/processes.ts'
import { type BundleAccess, makeBundle } from '../temporal/make-bundle.ts'
import { startTemporal, type TemporalOptions, type TemporalServer } from '../temporal/temporal.ts'
import { waitUntil } from '../wait.ts'
import type { Cluster } from './cluster.ts'
import { WORKER } from './credentials.ts'
import { CLUSTER, type Offering } from './host-cloud.ts'
import { PATIENTLY, type RealCluster } from './real-cluster.ts'

const DEPLOY = fileURLToPath(new URL('../../../deploy/', import.meta.url))

export type Spec = Pick<RolloutRequest, 'machines'> & Partial<RolloutRequest>

export interface RolloutEnd {
  readonly code: number | null
  /** Everything that the command printed. */
  readonly output: string
  /** The part of `output` that the command printed on stderr. */
  readonly errors: string
}

let bundle: Promise<BundleAccess> | undefined

/** noderoll as an operator runs it: Temporal, `noderoll worker` with the roles in deploy/, and the CLI. */
export class Installation {
  readonly #processes = new ProcessGroup('worker')
  readonly #temporal: TemporalServer
  readonly #compiled: string | null
  readonly #main: string

  private constructor(temporal: TemporalServer, main: string, compiled: string | null) {
    this.#main = main
    this.#temporal = temporal
    this.#compiled = compiled
  }

  static async start(
    cluster: RealCluster,
    options: TemporalOptions = {},
    access: Partial<Access> = {},
  ): Promise<Installation> {
    bundle ??= makeBundle()
    await createRoles(cluster)
    const [temporal, { folder }, { codePath }] = await Promise.all([startTemporal(options), compile(), bundle])
    const installation = new Installation(temporal, join(folder, 'src/cli/main.js'), folder)
    await installation.#startWorker(cluster, codePath, access)
    return installation
  }

  /** Starts a build of an earlier commit. It gets the roles of this checkout. */
  static async startRelease(
    cluster: RealCluster,
    release: Build,
    options: TemporalOptions,
    access: Partial<Access> = {},
  ): Promise<Installation> {
    await createRoles(cluster)
    const installation = new Installation(await startTemporal(options), release.command, null)
    await installation.#startWorker(cluster, release.bundle, access)
    return installation
  }

  /** Returns the spec that `noderoll init` writes for a user with the rights of the worker. */
  async init(provider: readonly string[] = ['--ssh']): Promise<RolloutRequest> {
    const args = [
      this.#main,
      'init',
      ...provider,
      '--file',
      '-',
      '--kubeconfig',
      join(this.#processes.folder, 'kubeconfig'),
    ]
    return parse((await promisify(execFile)(process.execPath, args, { env: this.#environment })).stdout)
  }

  /** Runs `noderoll start --watch` until it exits. */
  roll(spec: Spec): Promise<RolloutEnd> {
    return this.run(['start', '--watch'], spec)
  }

  /** Runs a command that takes a spec, until it exits. */
  async run(words: readonly string[], spec: Spec): Promise<RolloutEnd & { readonly stdout: string }> {
    const whole = { cluster: CLUSTER, kubernetes: { context: 'test' }, rollout: true, ...spec }
    const args = [this.#main, ...words, '--file', await this.#file('spec.json', JSON.stringify(whole))]
    const command = spawn(process.execPath, args, { cwd: this.#processes.folder, env: this.#environment })
    const output: Buffer[] = []
    const errors: Buffer[] = []
    const stdout: Buffer[] = []
    for (const stream of [command.stdout, command.stderr]) stream.on('data', (chunk) => output.push(chunk))
    command.stderr.on('data', (chunk) => errors.push(chunk))
    command.stdout.on('data', (chunk) => stdout.push(chunk))
    const [code] = await once(command, 'close')
    return { code, output: output.join(''), errors: errors.join(''), stdout: stdout.join('') }
  }

  async close(): Promise<void> {
    await this.#processes.stop()
    await this.#temporal.stop()
    if (this.#compiled !== null) await rm(this.#compiled, { recursive: true, force: true })
  }

  async #startWorker(cluster: RealCluster, codePath: string, access: Partial<Access>): Promise<void> {
    const port = await freePort()
    const isPolling = async () => (await fetch(`http://127.0.0.1:${port}/readyz`)).ok
    await this.#processes.start({
      name: 'worker',
      program: process.execPath,
      args: [this.#main, 'worker'],
      env: {
        ...this.#environment,
        ...cluster.hosts.environment,
        KUBECONFIG: await this.#file('kubeconfig', cluster.credentials.kubeconfigOf(WORKER)),
        NODEROLL_ACCESS_FILE: await this.#file('access.json', JSON.stringify({ ...TEST_ACCESS, ...access })),
        NODEROLL_HEALTH_PORT: String(port),
        NODEROLL_WORKFLOW_BUNDLE: codePath,
      },
      ready: async () => void (await waitUntil(isPolling, { for: 'the worker', ...PATIENTLY })),
    })
  }

  get #environment(): NodeJS.ProcessEnv {
    const { folder } = this.#processes
    return { PATH: process.env.PATH, HOME: folder, TMPDIR: folder, TEMPORAL_ADDRESS: this.#temporal.address }
  }

  async #file(name: string, text: string): Promise<string> {
    const path = join(this.#processes.folder, name)
    await writeFile(path, text)
    return path
  }
}

/** Returns a spec that restarts every node with another offering. */
export function resizeTo(offering: Offering, { cloud }: RealCluster): Spec {
  return { machines: { provider: 'simulated', url: cloud.url, cluster: CLUSTER }, pools: { worker: { offering } } }
}

/** Creates the worker's roles and records, unless they exist. */
export async function createRoles(cluster: Cluster): Promise<void> {
  const manifests = ['rbac.yaml', 'records.yaml', 'test-pod.yaml'].map((name) => `--filename=${DEPLOY}${name}`)
  await cluster.kubectl('apply', '--validate=false', ...manifests)
}

/** Gives the worker the optional role that `drain.startFirst` needs. */
export async function allowStartFirst(cluster: Cluster): Promise<void> {
  await cluster.kubectl('create', '--validate=false', `--filename=${DEPLOY}start-first.yaml`)
}
