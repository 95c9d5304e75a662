// Two pools on a real control plane. Only its scheduler says whether a pod has a node.

import type { SimulatedCluster } from '../../simulation/cluster.ts'
import type { KubeApi, KubeObject } from '../../simulation/kube-api.ts'
import { isReady, type PodObject } from '../../simulation/kubelets/pod-object.ts'
import { waitUntil } from '../../test/support/wait.ts'
import { CLAIMS, NODES, PODS } from '../check/objects.ts'
import { DISK_GIB, DRIVER, GPU, HUGE_PAGES, PAGES_MIB, type Pool, SANDBOX, type Workload, ZONE } from './pools.ts'
import { TOLERATIONS } from './random-needs.ts'

const BATCH = '/apis/batch/v1/namespaces/default'
const CSI_NODES = '/apis/storage.k8s.io/v1/csinodes'
const STARTING = 'example.com/starting'
/** Pods can request this share of a simulated root disk. */
const USABLE_DISK = 0.86
/** The scheduler tries a Pending pod again after a back-off. */
const QUIET_MS = { usual: 1_000, withPending: 5_000 }

export async function addRuntimeClass(api: KubeApi): Promise<void> {
  await api.ok('POST', '/apis/node.k8s.io/v1/runtimeclasses', {
    ...{ metadata: { name: SANDBOX }, handler: 'runsc', overhead: { podFixed: { cpu: '1' } } },
    scheduling: { nodeSelector: { [SANDBOX]: 'true' }, tolerations: TOLERATIONS },
  })
}

export class JudgedCluster {
  /** Why the scheduler has last left a pod of an app Pending. */
  readonly reasons = new Map<string, string>()
  readonly #api: KubeApi
  readonly #cluster: SimulatedCluster

  constructor(api: KubeApi, cluster: SimulatedCluster) {
    this.#api = api
    this.#cluster = cluster
  }

  async addPool({ name: pool, nodes, cpu, zones, offers, taints, hasSandbox, agent, driver }: Pool): Promise<void> {
    const { cloud, kubelets, name: cluster } = this.#cluster
    const labels = { pool, 'example.com/nodegroup': pool, [SANDBOX]: `${hasSandbox}` }
    const nodeTaints = Object.entries({ ...taints, ...(agent && { [STARTING]: 'true' }) }).map(
      ([key, value]) => ({ key, value, effect: 'NoSchedule' }) as const,
    )
    const size = { offering: `cpu${cpu}`, rootDiskGiB: Math.ceil((offers['disk space'] * DISK_GIB) / USABLE_DISK) }
    for (const [at, name] of nodes.entries()) {
      const nodeLabels = { ...labels, [ZONE]: `zone-${at % zones}` }
      cloud.addMachine({ cluster, name, type: 'worker', ...size, nodeLabels, nodeTaints })
    }
    await kubelets.untilReady([...nodes])
    for (const name of nodes) {
      await this.#offer(name, { [HUGE_PAGES]: `${offers['huge pages'] * PAGES_MIB}Mi` })
      if (!driver) await this.#offer(name, { [GPU]: `${offers.GPUs}` })
      const drivers = [{ name: DRIVER, nodeID: name, allocatable: { count: offers['attached disks'] } }]
      await this.#api.ok('POST', CSI_NODES, { metadata: { name }, spec: { drivers } })
      const annotations = { 'csi.volume.kubernetes.io/nodeid': JSON.stringify({ [DRIVER]: name }) }
      await this.#api.ok('PATCH', `${NODES}/${name}`, { metadata: { annotations } })
    }
    await waitUntil(async () => !JSON.stringify(await this.#api.list(NODES)).includes('not-ready'), {
      for: 'the nodes',
    })
  }

  /** Does the work of the agents that are late. */
  async finishStart({ nodes, offers, agent, driver }: Pool): Promise<void> {
    for (const name of driver === 'late' ? nodes : []) await this.#offer(name, { [GPU]: `${offers.GPUs}` })
    for (const name of agent === 'late' ? nodes : []) {
      const { spec } = await this.#api.ok('GET', `${NODES}/${name}`)
      const taints = spec.taints.filter(({ key }: { key: string }) => key !== STARTING)
      await this.#api.ok('PATCH', `${NODES}/${name}`, { spec: { taints } })
    }
  }

  async addWorkload({ name, kind, replicas, pod, volumes }: Workload): Promise<void> {
    for (const [claim, type] of Object.entries(volumes)) await this.#addVolume(claim, type === 'zonal')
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
    // A running Job ends, and then frees its room.
    await this.#api.ok('DELETE', `${BATCH}/jobs?propagationPolicy=Background`)
    await this.#api.ok('DELETE', `${PODS}?labelSelector=job-name&gracePeriodSeconds=0`)
    const found: string[] = []
    for (const { name, pod } of workloads.filter(({ replicas }) => replicas === 0)) {
      await this.#api.ok('POST', PODS, { metadata: { name, labels: { app: name } }, spec: pod })
      if ((await this.pending()).includes(name)) found.push(name)
      await this.#api.ok('DELETE', `${PODS}/${name}?gracePeriodSeconds=0`)
    }
    return found
  }

  async #offer(node: string, capacity: object): Promise<void> {
    await this.#api.ok('PATCH', `${NODES}/${node}/status`, { status: { capacity, allocatable: capacity } })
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

  async #addVolume(name: string, isZonal: boolean): Promise<void> {
    const shared = { accessModes: ['ReadWriteOnce'], storageClassName: 'by-hand' }
    const nodeSelectorTerms = [{ matchExpressions: [{ key: ZONE, operator: 'In', values: ['zone-2'] }] }]
    const zonal = { nfs: { server: 'files.example', path: '/' }, nodeAffinity: { required: { nodeSelectorTerms } } }
    const source = isZonal ? zonal : { csi: { driver: DRIVER, volumeHandle: name } }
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
