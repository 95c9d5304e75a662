// Two pools on a real control plane. Only its scheduler says whether a pod has a node.

import type { SimulatedCluster } from '../../simulation/cluster.ts'
import type { KubeApi, KubeObject } from '../../simulation/kube-api.ts'
import { isReady, type PodObject } from '../../simulation/kubelets/pod-object.ts'
import { waitUntil } from '../../test/support/wait.ts'
import { CLAIMS, NODES, PODS } from '../check/objects.ts'
import { GPU, type Pool, type Workload, ZONE } from './random-pools.ts'

const BATCH = '/apis/batch/v1/namespaces/default'
/** The scheduler tries a Pending pod again after a back-off. */
const QUIET_MS = { usual: 1_000, withPending: 5_000 }

export class JudgedCluster {
  /** Why the scheduler has last left a pod of an app Pending. */
  readonly reasons = new Map<string, string>()
  readonly #api: KubeApi
  readonly #cluster: SimulatedCluster

  constructor(api: KubeApi, cluster: SimulatedCluster) {
    this.#api = api
    this.#cluster = cluster
  }

  async addPool({ name: pool, nodes, cpu, zones, hasGpu, team }: Pool): Promise<void> {
    const { cloud, kubelets, name: cluster } = this.#cluster
    for (const [at, name] of nodes.entries()) {
      const nodeLabels = { pool, 'example.com/nodegroup': pool, [ZONE]: `zone-${at % zones}` }
      const nodeTaints = team ? [{ key: 'team', value: team, effect: 'NoSchedule' } as const] : []
      cloud.addMachine({ cluster, name, type: 'worker', offering: `cpu${cpu}`, nodeLabels, nodeTaints })
    }
    await kubelets.untilReady([...nodes])
    const status = { capacity: { [GPU]: '4' }, allocatable: { [GPU]: '4' } }
    for (const name of hasGpu ? nodes : []) await this.#api.ok('PATCH', `${NODES}/${name}/status`, { status })
    await waitUntil(async () => !JSON.stringify(await this.#api.list(NODES)).includes('not-ready'), {
      for: 'the nodes',
    })
  }

  async addWorkload({ name, kind, replicas, pod, hasVolume }: Workload): Promise<void> {
    if (hasVolume) await this.#addVolume(name)
    const [metadata, labels] = [{ name }, { app: name }]
    const job = { template: { metadata: { labels }, spec: { ...pod, restartPolicy: 'Never' } } }
    const deployment = { replicas, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: pod } }
    const [path, spec] =
      kind === 'Deployment'
        ? ['/apis/apps/v1/namespaces/default/deployments', deployment]
        : kind === 'CronJob'
          ? [`${BATCH}/cronjobs`, { schedule: '0 0 29 2 *', jobTemplate: { spec: job } }]
          : [`${BATCH}/jobs`, { ...job, suspend: kind === 'suspended Job' }]
    await this.#api.ok('POST', path, { metadata, spec })
  }

  /** Returns the apps that have a pod without a node, once nothing changes. */
  async pending(): Promise<string[]> {
    let [last, sinceMs] = ['', 0]
    return waitUntil(
      async () => {
        const pods = await this.#pods()
        const waiting = pods.filter(({ spec }) => !spec.nodeName)
        const isStarting = pods.some((pod) => pod.spec.nodeName && !isReady(pod as PodObject))
        const now = pods.map(({ metadata, spec }) => `${metadata.uid} ${spec.nodeName}`).join()
        if (now !== last || isStarting) [last, sinceMs] = [now, performance.now()]
        const isQuiet = performance.now() - sinceMs > QUIET_MS[waiting.length > 0 ? 'withPending' : 'usual']
        for (const { metadata, status } of isQuiet ? waiting : [])
          this.reasons.set(metadata.labels?.app ?? '', status.conditions?.[0]?.message ?? 'no answer of the scheduler')
        return isQuiet && waiting.map(({ metadata }) => metadata.labels?.app ?? '')
      },
      { for: 'the scheduler', everyMs: 200, timeoutMs: 120_000 },
    )
  }

  /** As `kubectl drain` would, without any limit. */
  async empty({ nodes }: Pool): Promise<void> {
    for (const name of nodes) await this.#api.ok('PATCH', `${NODES}/${name}`, { spec: { unschedulable: true } })
    await this.pending()
    await this.#deletePodsOn(nodes)
  }

  async remove({ nodes }: Pool): Promise<void> {
    for (const name of nodes) {
      this.#cluster.cloud.removeMachine(name)
      await this.#api.call('DELETE', `${NODES}/${name}`)
    }
    await this.#deletePodsOn(nodes)
  }

  /** Starts one pod of each workload that has none, one after the other. Returns those that stay Pending. */
  async pendingOfTemplates(workloads: readonly Workload[]): Promise<string[]> {
    const found: string[] = []
    for (const { name, pod } of workloads.filter(({ replicas }) => replicas === 0)) {
      await this.#api.ok('POST', PODS, { metadata: { name, labels: { app: name } }, spec: pod })
      if ((await this.pending()).includes(name)) found.push(name)
      await this.#api.ok('DELETE', `${PODS}/${name}?gracePeriodSeconds=0`)
    }
    return found
  }

  async #pods(): Promise<KubeObject[]> {
    return (await this.#api.list(PODS)).filter(({ status }) => !['Failed', 'Succeeded'].includes(status.phase))
  }

  async #deletePodsOn(nodes: readonly string[]): Promise<void> {
    const pods = (await this.#pods()).filter(({ spec }) => nodes.includes(spec.nodeName))
    for (const { metadata } of pods) await this.#api.call('DELETE', `${PODS}/${metadata.name}?gracePeriodSeconds=0`)
    // A Job replaces its pod only after a back-off of 10 s.
    const jobs = pods
      .filter(({ metadata }) => metadata.labels?.['job-name'])
      .map(({ metadata }) => metadata.labels?.app)
    const areBack = async (): Promise<boolean> => {
      const apps = (await this.#pods()).flatMap(({ metadata }) =>
        metadata.deletionTimestamp ? [] : metadata.labels?.app,
      )
      return jobs.every((app) => apps.includes(app))
    }
    await waitUntil(areBack, { for: 'the pods of the Jobs', everyMs: 500, timeoutMs: 180_000 })
  }

  async #addVolume(name: string): Promise<void> {
    const shared = { accessModes: ['ReadWriteOnce'], storageClassName: 'by-hand' }
    const nodeSelectorTerms = [{ matchExpressions: [{ key: ZONE, operator: 'In', values: ['zone-2'] }] }]
    const source = { nfs: { server: 'files.example', path: '/' }, nodeAffinity: { required: { nodeSelectorTerms } } }
    const spec = { ...shared, ...source, capacity: { storage: 1 } }
    await this.#api.ok('POST', '/api/v1/persistentvolumes', { metadata: { name }, spec })
    const metadata = { name, annotations: { 'pv.kubernetes.io/bind-completed': 'yes' } }
    await this.#api.ok('POST', CLAIMS, {
      metadata,
      spec: { ...shared, volumeName: name, resources: { requests: { storage: 1 } } },
    })
    await this.#api.ok('PATCH', `${CLAIMS}/${name}/status`, { status: { phase: 'Bound' } })
  }
}
