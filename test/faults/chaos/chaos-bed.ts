import { Client, Connection } from '@temporalio/client'
import { SimulatedCloud } from '../../../simulation/cloud/cloud.ts'
import type { LoggedRequest } from '../../../simulation/cloud/request-log.ts'
import { SimulatedKubelets } from '../../../simulation/kubelets/kubelets.ts'
import type { RolloutResult } from '../../../src/api/results.ts'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import { grantNoderoll } from '../../support/kubernetes/bed.ts'
import { ControlPlane, type ControlPlaneClient, startControlPlane } from '../../support/kubernetes/control-plane.ts'
import { embeddedControlPlane, onlyEmbedded } from '../../support/kubernetes/embedded-control-plane.ts'
import type { KillPoint } from '../../support/rollout/kill-point.ts'
import { startLocalWorker } from '../../support/rollout/local-worker.ts'
import { type Node, OFFERINGS } from '../../support/rollout/rollout-bed.ts'
import { WorkerProcess } from '../../support/rollout/worker-process.ts'
import { cleanCluster, realTemporal } from '../../support/run/parts.ts'
import { workflowBundle } from '../../support/temporal/bundle.ts'
import { noticeLostWorker } from '../../support/temporal/lost-worker.ts'
import { replay } from '../../support/temporal/replay.ts'
import { waitUntil } from '../../support/wait.ts'

/** A control plane for rollouts whose worker processes are killed repeatedly. */
export class ChaosBed {
  private readonly kube: ControlPlaneClient
  private readonly connection: Connection
  private readonly client: Client
  private readonly temporal: { address: string; namespace: string }
  private readonly kubeconfig: string

  private constructor(
    kube: ControlPlaneClient,
    connection: Connection,
    temporal: { address: string; namespace: string },
    kubeconfig: string,
  ) {
    this.kube = kube
    this.connection = connection
    this.temporal = temporal
    this.client = new Client({ connection, namespace: temporal.namespace })
    this.kubeconfig = kubeconfig
  }

  static async open(): Promise<ChaosBed> {
    const [kube, temporal] = await Promise.all([
      onlyEmbedded() ? embeddedControlPlane() : startControlPlane({ users: ['noderoll'] }),
      realTemporal(),
    ])
    await grantNoderoll(kube)
    await workflowBundle()
    const connection = await Connection.connect({ address: temporal.address })
    return new ChaosBed(kube, connection, temporal, await kube.kubeconfigFile('noderoll'))
  }

  async close(): Promise<void> {
    await this.connection.close()
    if (this.kube instanceof ControlPlane) await this.kube.stop()
    else this.kube.close()
  }

  /** Starts a cluster with this number of worker nodes, a Deployment and a PodDisruptionBudget. */
  async startCluster(name: string, workers: number): Promise<ChaosCluster> {
    const cloud = new SimulatedCloud({
      offerings: OFFERINGS,
      delays: { stopMs: 50, changeMs: 20, startMs: 50, bootMs: 100 },
    })
    await cloud.start()
    const names = Array.from({ length: workers }, (_, index) => `${name}-w-${index + 1}`)
    for (const machine of names) {
      cloud.addMachine({
        cluster: name,
        name: machine,
        type: 'worker',
        offering: 'small',
        rootDiskGiB: 50,
      })
    }
    const kubelets = new SimulatedKubelets({ kubernetes: this.kube.accessOf('admin'), cloud, cluster: name })
    kubelets.start()
    await kubelets.untilReady()
    await this.createWorkload(name)
    return new ChaosCluster(this.kube, cloud, kubelets, name, names)
  }

  /** Runs a rollout. At each of the `points`, kills the worker process and starts a new one. */
  async rollWithKills(
    cluster: ChaosCluster,
    points: readonly KillPoint[],
    maxUnavailable: number,
  ): Promise<{ result: RolloutResult; fired: KillPoint[] }> {
    const taskQueue = `chaos-${cluster.name}`
    const { address, namespace } = this.temporal
    const fired: KillPoint[] = []
    const handle = await this.client.workflow.start('clusterRollout', {
      taskQueue,
      workflowId: `cluster-rollout/${cluster.name}`,
      args: [this.spec(cluster, maxUnavailable)],
    })
    const ended = handle.result() as Promise<RolloutResult>
    const over = ended.then(
      () => 'over' as const,
      () => 'over' as const,
    )
    for (const killPoint of points) {
      const worker = await WorkerProcess.start({ address, namespace, taskQueue, killPoint })
      const what = await Promise.race([worker.exited(), over])
      await worker.end()
      if (what === 'over') break
      await noticeLostWorker(this.client, handle.workflowId, worker.identity)
      fired.push(killPoint)
    }
    const last = await startLocalWorker({ address, namespace, taskQueue })
    try {
      const result = await ended
      const history = await this.client.workflow.getHandle(handle.workflowId).fetchHistory()
      await replay({ history, workflowId: handle.workflowId })
      return { result, fired }
    } finally {
      await last.stop()
    }
  }

  private spec(cluster: ChaosCluster, maxUnavailable: number): RolloutRequest {
    return {
      cluster: cluster.name,
      kubernetes: { kubeconfig: this.kubeconfig },
      machines: { provider: 'simulated', url: cluster.cloud.url, cluster: cluster.name },
      pools: { worker: { offering: 'large', rootDiskGiB: 80, maxUnavailable } },
      slowStart: false,
      rollout: true,
      verify: { testPod: false, settle: 0 },
    }
  }

  private async createWorkload(name: string): Promise<void> {
    const labels = { app: name }
    await this.kube.api.ok('POST', `/apis/apps/v1/namespaces/default/deployments`, {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name },
      spec: {
        replicas: 6,
        selector: { matchLabels: labels },
        template: {
          metadata: { labels },
          spec: {
            terminationGracePeriodSeconds: 0,
            automountServiceAccountToken: false,
            containers: [{ name: 'web', image: 'web' }],
          },
        },
      },
    })
    await this.kube.api.ok('POST', `/apis/policy/v1/namespaces/default/poddisruptionbudgets`, {
      apiVersion: 'policy/v1',
      kind: 'PodDisruptionBudget',
      metadata: { name },
      spec: { maxUnavailable: 2, selector: { matchLabels: labels } },
    })
    await waitUntil(
      async () => {
        const found = await this.kube.api.ok('GET', `/apis/apps/v1/namespaces/default/deployments/${name}`)
        return (found as unknown as { status: { readyReplicas?: number } }).status.readyReplicas === 6
      },
      { for: `the pods of ${name}` },
    )
  }
}

export class ChaosCluster {
  readonly cloud: SimulatedCloud
  readonly name: string
  readonly names: readonly string[]
  /** The highest number of machines that were off at the same time. */
  mostDown = 0
  private readonly kube: ControlPlaneClient
  private readonly kubelets: SimulatedKubelets

  constructor(
    kube: ControlPlaneClient,
    cloud: SimulatedCloud,
    kubelets: SimulatedKubelets,
    name: string,
    names: readonly string[],
  ) {
    this.kube = kube
    this.cloud = cloud
    this.kubelets = kubelets
    this.name = name
    this.names = names
    cloud.machineChanges.subscribe(() => {
      const down = Object.values(cloud.state.machines).filter((machine) => machine.power !== 'running').length
      this.mostDown = Math.max(this.mostDown, down)
    })
  }

  effectiveActs(): LoggedRequest[] {
    return this.cloud.log.acts().filter((request) => request.effective)
  }

  async nodes(): Promise<Node[]> {
    return (await this.kube.api.list('/api/v1/nodes')) as unknown as Node[]
  }

  async close(): Promise<void> {
    await this.kubelets.close({ deleteNodes: true })
    await this.cloud.close()
    await cleanCluster(this.kube)
  }
}
