import { mkdir, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { run } from '../../../scripts/cache.mjs'
import { ensureHelm, ensureHelm3 } from '../../../scripts/programs/helm.mjs'
import type { KubeApi } from '../../../simulation/kube-api.ts'
import { type Release, ROOT } from '../../compatibility/releases.ts'
import { grantNoderoll } from '../kubernetes/bed.ts'
import type { RolloutBed } from '../rollout/rollout-bed.ts'

export type HelmVersion = 3 | 4
export type Chart = Release | 'current'

/** What `Installation.stored` returns after `Installation.store`. */
export const STORED = [{ version: '1', state: 'Running' }, { holderIdentity: 'a rollout' }]

/** The API server records who wrote each field, and a server-side apply depends on that. */
const AS_WORKER = '?fieldManager=worker'

let count = 0

/** Downloads or builds both versions of Helm. */
export async function ensureHelms(): Promise<void> {
  await Promise.all([ensureHelm(), ensureHelm3()])
}

/** An installation of the chart with its records in a namespace of its own. It replaces the roles of the test cluster. */
export class Installation {
  readonly namespace = `chart-${process.pid}-${++count}`
  readonly configMap = `/api/v1/namespaces/${this.namespace}/configmaps/noderoll`
  readonly lease = `/apis/coordination.k8s.io/v1/namespaces/${this.namespace}/leases/noderoll`
  readonly api: KubeApi
  readonly folder: string
  readonly #kubectl: string
  readonly #env: NodeJS.ProcessEnv

  private constructor({ kube }: RolloutBed, folder: string, kubeconfig: string) {
    this.api = kube.api
    this.folder = folder
    this.#kubectl = kube.kubectl
    this.#env = { HOME: folder, KUBECONFIG: kubeconfig }
  }

  /** Prepares the cluster, and restores it after the test. */
  static async open(bed: RolloutBed): Promise<Installation> {
    const folder = await mkdtemp(join(tmpdir(), 'noderoll-chart-'))
    const installation = new Installation(bed, folder, await bed.kube.kubeconfigFile())
    const { api, namespace } = installation
    const deleteRoles = () =>
      installation.kubectl('delete', '--ignore-not-found', '--wait=false', '-f', join(ROOT, 'deploy/rbac.yaml'))
    await deleteRoles()
    await api.ok('POST', '/api/v1/namespaces', { metadata: { name: namespace, labels: { 'noderoll.test': '1' } } })
    onTestFinished(async () => {
      await deleteRoles()
      await grantNoderoll(bed.kube)
      await rm(folder, { recursive: true, force: true })
    })
    return installation
  }

  kubectl(...args: string[]): Promise<string> {
    return run(this.#kubectl, args, { env: this.#env })
  }

  async helm(version: HelmVersion, command: string, ...args: string[]): Promise<string> {
    const program = version === 3 ? await ensureHelm3() : await ensureHelm()
    return await run(program, [command, 'workers', ...args, '--namespace', this.namespace], { env: this.#env })
  }

  /** Runs a command of Helm that needs a chart. */
  async with(chart: Chart, version: HelmVersion, command: string, ...args: string[]): Promise<string> {
    const values = ['--set', `recordsNamespace=${this.namespace}`]
    return await this.helm(version, command, await this.folderOf(chart), ...values, ...args)
  }

  /** Writes to both objects, as a running rollout does. */
  async store(): Promise<void> {
    const [data, spec] = STORED
    await this.api.ok('PATCH', this.configMap + AS_WORKER, { data })
    await this.api.ok('PATCH', this.lease + AS_WORKER, { spec })
  }

  async stored(): Promise<unknown[]> {
    const { data } = await this.api.ok('GET', this.configMap)
    // A sync by Argo CD removes the key `version` that an older chart has set. noderoll then reads the record as version 1.
    return [data?.state ? { version: '1', ...data } : data, (await this.api.ok('GET', this.lease)).spec]
  }

  async folderOf(chart: Chart): Promise<string> {
    if (chart === 'current') return join(ROOT, 'deploy')
    const cwd = join(this.folder, chart)
    await mkdir(cwd, { recursive: true })
    await run('git', ['archive', '-o', join(cwd, 'chart.tar'), chart, 'deploy'], { cwd: ROOT })
    await run('tar', ['-xf', 'chart.tar'], { cwd })
    return join(cwd, 'deploy')
  }
}
