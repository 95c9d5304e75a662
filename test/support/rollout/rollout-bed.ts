import { randomUUID } from 'node:crypto'
import { type Client, Connection, type WorkflowHandle } from '@temporalio/client'
import {
  type SimulatedCluster,
  type SimulatedClusterOptions,
  startSimulatedCluster,
} from '../../../simulation/cluster.ts'
import { staticPodsOf } from '../../../simulation/kubelets/static-pods.ts'
import { MARK_KEYS } from '../../../src/core/marks/marks.ts'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import { BedJudge } from '../judge/bed-judge.ts'
import { grantNoderoll, isReadyPod } from '../kubernetes/bed.ts'
import { FaultProxy } from '../proxy.ts'
import {
  cleanCluster,
  type RealControlPlane,
  realControlPlane,
  realTemporal,
  requireTimeSkipping,
} from '../run/parts.ts'
import { TEST_ACCESS } from './access.ts'
import { type LocalWorker, startLocalWorker } from './local-worker.ts'
import { endOf, type RolloutEnd } from './rollout-end.ts'
import type { StepHook } from './step-hook.ts'
import '../temporal/quiet-runtime.ts'
import { explainFailure } from '../temporal/explain-failure.ts'
import { StartedWorkflows } from '../temporal/started-workflows.ts'
import type { TemporalServer } from '../temporal/temporal.ts'
import { timeSkippingConnection } from '../temporal/time-skipping.ts'
import { waitUntil } from '../wait.ts'
import { WorkerProcess, type WorkerProcessSettings } from './worker-process.ts'

export const CLUSTER = 'prod'

export interface Node {
  metadata: {
    name: string
    uid: string
    annotations?: Record<string, string>
    labels?: Record<string, string>
  }
  spec: {
    unschedulable?: boolean
    providerID?: string
    taints?: { key: string; value?: string; effect: string }[]
  }
  status: {
    nodeInfo: { bootID: string }
    conditions: { type: string; status: string }[]
    capacity: Record<string, string>
  }
}

export interface RolloutBedOptions {
  /**
   * If true, all tests of a file share one worker, which saves half a second of CPU time for each test. Do not set this
   * if a test must start a workflow while no worker is running.
   */
  readonly keepsWorker?: boolean
  /** If true, noderoll connects to the API server through `bed.proxy`, which can simulate faults. */
  readonly proxy?: boolean
  /** If true, the tests call the judge themselves. By default, it checks the end of each rollout. */
  readonly judgesItself?: boolean
  /** Default: the shared Temporal server. */
  readonly temporal?: Pick<TemporalServer, 'address' | 'cli'> & { readonly namespace?: string }
  /** Default: the control plane of this test file. */
  readonly controlPlane?: RealControlPlane
}

/** The test setup for rollouts: a control plane, a Temporal connection, a simulated cloud and workers. */
export class RolloutBed {
  kube!: RealControlPlane
  client!: Client
  /** A client for the Temporal namespace `default`, to start rollouts outside the namespace of this test file. */
  elsewhere!: Client
  namespace!: string
  address!: string
  /** Undefined if the test does not set the option `proxy`. */
  proxy!: FaultProxy
  readonly taskQueue = `noderoll-${randomUUID()}`
  temporalCli: string | undefined
  /** The files and servers that workers may access. A test can change this field before it starts a worker. */
  access = TEST_ACCESS
  /** The Temporal cluster id that new workers receive from the server. If null, they receive the real id. */
  temporalClusterId: string | null = null
  cluster!: SimulatedCluster
  /** The function that the worker runs before each activity. If null, it runs none. */
  beforeStep: StepHook | null = null
  /** A step runs out of time as soon as it waits for this. Use it instead of a short limit (expiry.ts). */
  expiresAt: RegExp | null = null
  /** If true, the next worker begins each activity without any cache. */
  forgets = false
  /** If true, `spec` is `withDefaults`. */
  usesDefaults = false
  /** A twentieth of this time is the proof, which each rollout with workloads pays twice. */
  workloadsTimeout: string | null = '20s'
  private readonly options: RolloutBedOptions
  private connection!: Connection
  private skippingClient!: Client
  private worker: LocalWorker | null = null
  private kubeconfig = ''
  /** The addresses of the simulated clouds of this and all earlier tests. */
  private readonly urls = new Set<string>()
  private readonly processes: WorkerProcess[] = []
  readonly workflows = new StartedWorkflows()
  readonly judge: BedJudge | null

  constructor(options: RolloutBedOptions = {}) {
    this.options = options
    this.judge = options.judgesItself ? null : new BedJudge(this)
  }

  static async open(options?: RolloutBedOptions): Promise<RolloutBed> {
    const bed = new RolloutBed(options)
    await bed.connect()
    return bed
  }

  /** A client that starts workflows with time skipping, so that timers and retry pauses take no real time. */
  get skipping(): Client {
    requireTimeSkipping()
    return this.skippingClient
  }

  async connect(): Promise<void> {
    const own = this.options.temporal
    const [kube, temporal] = await Promise.all([
      this.options.controlPlane ?? realControlPlane(),
      own === undefined ? realTemporal() : { ...own, namespace: own.namespace ?? 'default' },
    ])
    const { address, namespace } = temporal
    this.kube = kube
    this.connection = await Connection.connect({ address })
    this.namespace = namespace
    this.address = address
    this.temporalCli = temporal.cli
    this.client = this.workflows.client(this.connection, namespace)
    this.elsewhere = this.workflows.client(this.connection, 'default')
    const skipping = timeSkippingConnection(address)
    this.skippingClient = this.workflows.client(skipping, namespace)
    await grantNoderoll(kube)
    if (this.options.proxy) this.proxy = await FaultProxy.start(kube.access)
    await this.reachThrough(this.proxy ?? null)
  }

  async close(): Promise<void> {
    await this.stopWorker()
    const objection = await this.judge?.verdict()
    await this.connection.close()
    await this.skippingClient.connection.close()
    await this.proxy?.stop()
    this.kube.close()
    if (objection) throw objection
  }

  /** Tells the judge that these nodes or workloads may be less healthy after a rollout that is done. */
  breaksOnPurpose(names: string | readonly string[], reason: string): void {
    this.judge?.excuse(names, reason)
  }

  /** Starts simulated machines and their nodes. By default, the cluster is small and its machines restart quickly. */
  async startCluster(options: Partial<SimulatedClusterOptions> = {}): Promise<SimulatedCluster> {
    this.cluster = await startSimulatedCluster({
      kubernetes: this.kube.accessOf('kubelet'),
      cluster: CLUSTER,
      control: 0,
      workers: 3,
      offerings: OFFERINGS,
      affinityGroups: GROUPS,
      machine: { offering: 'small', rootDiskGiB: 50 },
      ...options,
    })
    await Promise.all([this.#untilStaticPodsAreReady(), this.untilNodesTakePods()])
    return this.cluster
  }

  /** A new node keeps the taint `not-ready` for a moment after it is Ready. The scheduler would choose another node. */
  async untilNodesTakePods(): Promise<void> {
    const isHeldBack = ({ spec, status }: Node) =>
      status.conditions?.some((one) => one.type === 'Ready' && one.status === 'True') &&
      spec.taints?.some(({ key }) => key === 'node.kubernetes.io/not-ready')
    await waitUntil(async () => !(await this.nodes()).some(isHeldBack), { for: 'all nodes to take pods' })
  }

  /** A Node is Ready before its static pods. What a test then compares with its start would depend on the timing. */
  async #untilStaticPodsAreReady(): Promise<void> {
    const names = this.cluster.machines
      .filter(({ runsKubelet }) => runsKubelet)
      .flatMap((machine) => staticPodsOf(machine).map((component) => `${component}-${machine.name}`))
    if (names.length === 0) return
    const areReady = async () => {
      const ready = (await this.kube.api.list('/api/v1/namespaces/kube-system/pods')).filter(isReadyPod)
      return names.every((name) => ready.some(({ metadata }) => metadata.name === name))
    }
    await waitUntil(areReady, { for: 'the static pods' })
  }

  /** Ends the workflows and workers of a test, empties the cluster, replays all histories, and asks the judge. */
  async clean(): Promise<void> {
    this.access = TEST_ACCESS
    this.temporalClusterId = null
    this.beforeStep = null
    this.expiresAt = null
    this.forgets = false
    const leftRunning = await this.workflows.terminate()
    // Activities of a terminated workflow can still be running. Stop their worker, so that they do not affect the next
    // test.
    if (!this.options.keepsWorker || leftRunning > 0) await this.stopWorker()
    await Promise.all(this.processes.splice(0).map((worker) => worker.end()))
    const objection = await this.judge?.verdict()
    await this.cluster?.close()
    await cleanCluster(this.kube)
    await this.workflows.replay()
    if (this.options.proxy) {
      await this.proxy.reset()
      await this.reachThrough(this.proxy)
    }
    if (objection) throw objection
  }

  /**
   * Starts a worker in this process. With the option `keepsWorker`, uses the worker of the last test, if possible. Call
   * it after the simulated cluster has started.
   */
  async startWorker(taskQueue = this.taskQueue, namespace = this.namespace): Promise<void> {
    // A running worker keeps its clients for each cloud URL. Stop it if an earlier simulated cloud had the same URL.
    const url = this.cluster?.access.url
    if (this.urls.has(url)) await this.stopWorker()
    this.urls.add(url)
    if (this.options.keepsWorker && this.worker !== null) return
    await this.#continueWithoutKilledWorkers()
    const { address, access, temporalClusterId } = this
    const beforeStep = (): StepHook => async (activity, job) => {
      await this.judge?.watchActivity()
      await this.beforeStep?.(activity, job)
    }
    this.worker = await startLocalWorker({
      address,
      namespace,
      taskQueue,
      access,
      temporalClusterId,
      beforeStep,
      forgets: this.forgets,
      expiresAt: () => this.expiresAt,
    })
  }

  /** Makes new rollouts connect to the API server through this proxy, or directly if `proxy` is null. */
  async reachThrough(proxy: FaultProxy | null): Promise<void> {
    this.kubeconfig =
      proxy === null
        ? await this.kube.kubeconfigFile('noderoll')
        : await this.kube.kubeconfigFile('noderoll', proxy.url, { ca: proxy.ca })
  }

  /** Starts a worker in a separate process, which a test can kill or pause. `clean` ends the process. */
  async startWorkerProcess(
    namespace = this.namespace,
    more: Pick<WorkerProcessSettings, 'place' | 'knowsTemporalAs' | 'killPoint'> = {},
  ): Promise<WorkerProcess> {
    await this.#continueWithoutKilledWorkers()
    const worker = await WorkerProcess.start({
      address: this.address,
      namespace,
      taskQueue: this.taskQueue,
      ...more,
    })
    this.processes.push(worker)
    return worker
  }

  async #continueWithoutKilledWorkers(): Promise<void> {
    for (const worker of this.processes.filter(({ wasKilled }) => wasKilled)) {
      await worker.exited()
      this.processes.splice(this.processes.indexOf(worker), 1)
      await this.workflows.continueWithout(worker.identity)
    }
  }

  async stopWorker(): Promise<void> {
    await this.worker?.stop()
    this.worker = null
  }

  /**
   * Returns a spec for this cluster with short time limits. `changes` override its fields. To save time, a test asks
   * for the slow start, the test pod and `drain.startFirst` if it needs them. `withDefaults` has all three.
   */
  spec(changes: Partial<RolloutRequest> = {}): RolloutRequest {
    if (this.usesDefaults) return this.withDefaults(changes)
    const { drain, verify, ...rest } = this.withDefaults(changes)
    return { slowStart: false, ...rest, drain: { startFirst: [], ...drain }, verify: { testPod: false, ...verify } }
  }

  withDefaults(changes: Partial<RolloutRequest> = {}): RolloutRequest {
    return {
      ...this.target(),
      rollout: true,
      drain: { timeout: '20s' },
      preflight: { timeout: '15s' },
      verify: { timeout: '30s', settle: 0 },
      batchTimeout: '60s',
      changeReserve: '5s',
      machineTimeout: '30s',
      releaseTimeout: '60s',
      ...changes,
      ...(this.workloadsTimeout !== null && { workloads: { timeout: this.workloadsTimeout, ...changes.workloads } }),
    }
  }

  target(): Pick<RolloutRequest, 'cluster' | 'kubernetes' | 'machines' | 'etcd'> {
    return {
      cluster: CLUSTER,
      kubernetes: { kubeconfig: this.kubeconfig },
      machines: { provider: 'simulated', ...this.cluster.access },
      etcd: { provider: 'simulated', ...this.cluster.access },
    }
  }

  async start(spec: unknown, workflowId = `cluster-rollout/${CLUSTER}`): Promise<WorkflowHandle> {
    return this.startType('clusterRollout', spec, workflowId)
  }

  async startType(
    type: string,
    input: unknown,
    workflowId: string = randomUUID(),
    client = this.client,
  ): Promise<WorkflowHandle> {
    const start = () => client.workflow.start(type, { taskQueue: this.taskQueue, workflowId, args: [input] })
    const handle = await (this.judge?.watchStart(type, client, start) ?? start())
    explainFailure(handle)
    return handle
  }

  /** Runs a rollout and returns how it ended. */
  async roll(changes: Partial<RolloutRequest>): Promise<RolloutEnd> {
    return this.endOf(await this.start(this.spec(changes)))
  }

  /** Waits until a workflow ends, and returns how it ended. */
  async endOf(handle: WorkflowHandle): Promise<RolloutEnd> {
    const end = await endOf(handle)
    if (end.kind === 'completed' && end.result?.outcome === 'done') await this.judge?.untilSeen(handle)
    return end
  }

  async node(name: string): Promise<Node> {
    return await this.kube.api.ok<Node>('GET', `/api/v1/nodes/${name}`)
  }

  async nodes(): Promise<Node[]> {
    return await this.kube.api.list<Node>('/api/v1/nodes')
  }

  /** Returns the data of the ConfigMap `noderoll`, or null if it does not exist. */
  async record(): Promise<Record<string, string> | null> {
    const path = '/api/v1/namespaces/kube-system/configmaps/noderoll'
    const { status, body } = await this.kube.api.call('GET', path)
    return status === 404 ? null : (body.data ?? {})
  }

  async leaseHolder(): Promise<string | null> {
    const path = '/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/noderoll'
    const { status, body } = await this.kube.api.call('GET', path)
    return status === 404 ? null : body.spec.holderIdentity || null
  }

  /**
   * Returns the calls that changed a machine, such as `stop w-1`, in order. If `effective` is false, the result also
   * contains calls that had no effect.
   */
  acts(effective = true): string[] {
    return this.cluster.cloud.log
      .acts()
      .filter((request) => !effective || request.effective)
      .map((request) => `${request.call} ${request.machine}`)
  }
}

export const OFFERINGS = [
  { name: 'small', cpu: 2, memoryMiB: 4096 },
  { name: 'large', cpu: 4, memoryMiB: 8192 },
  { name: 'huge', cpu: 8, memoryMiB: 16384 },
] as const

const GROUPS = [
  { name: 'spread-a', explicitDedication: false },
  { name: 'spread-b', explicitDedication: false },
  { name: 'dedicated', explicitDedication: true },
] as const

export type { RolloutEnd }

/** Returns the keys of noderoll's annotations on a node. */
export function marksOf(node: Node): string[] {
  const keys = Object.keys(node.metadata.annotations ?? {})
  return keys.filter((key) => Object.values(MARK_KEYS).includes(key as never) || key.startsWith('noderoll.io/'))
}
