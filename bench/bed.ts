import { Client, Connection } from '@temporalio/client'
import { DefaultLogger, NativeConnection, Runtime } from '@temporalio/worker'
import { type SimulatedCluster, type SimulatedClusterOptions, startSimulatedCluster } from '../simulation/cluster.ts'
import type { RolloutResult } from '../src/api/results.ts'
import type { RolloutRequest } from '../src/spec/schema.ts'
import { createWorker } from '../src/worker/create-worker.ts'
import {
  type ControlPlaneClient,
  MONITOR_FLAGS,
  RATE_FLAGS,
  startControlPlane,
} from '../test/support/kubernetes/control-plane.ts'
import { embeddedControlPlane } from '../test/support/kubernetes/embedded-control-plane.ts'
import { TEST_ACCESS } from '../test/support/rollout/access.ts'
import { makeBundle } from '../test/support/temporal/make-bundle.ts'
import { startTemporal, type TemporalServer } from '../test/support/temporal/temporal.ts'
import { changedDefaults } from './changed-defaults.ts'
import { serverAt } from './server-defaults.ts'

const TASK_QUEUE = 'bench'

type Started = readonly [kube: ControlPlaneClient, stop: () => Promise<void>]

const START: Readonly<Record<'real' | 'embedded', () => Promise<Started>>> = {
  real: async () => {
    changedDefaults('the control plane', ['--unsafe-no-fsync', ...RATE_FLAGS, ...MONITOR_FLAGS])
    const kube = await startControlPlane({ name: 'bench' })
    return [kube, () => kube.stop()]
  },
  embedded: async () => {
    const kube = await embeddedControlPlane()
    return [kube, async () => kube.close()]
  },
}

// Install the Temporal runtime here and not in `BenchBed.open`, which can run several times. A process can install only
// one runtime.
Runtime.install({ logger: new DefaultLogger('ERROR'), telemetryOptions: { logging: { forward: {} } } })

/** A Temporal server, a Kubernetes control plane and a worker for one benchmark. The worker runs in this process. */
export class BenchBed {
  readonly kube: ControlPlaneClient
  readonly client: Client
  private readonly ends: (() => Promise<unknown>)[]

  private constructor(kube: ControlPlaneClient, client: Client, ends: (() => Promise<unknown>)[]) {
    this.kube = kube
    this.client = client
    this.ends = ends
  }

  /** Use `embedded`, the simulated control plane, for clusters with thousands of nodes. */
  static async open(controlPlane: 'real' | 'embedded' = 'real', speed = 1): Promise<BenchBed> {
    const [[kube, stopKube], temporal] = await Promise.all([START[controlPlane](), startTemporal(serverAt(speed))])
    const native = await NativeConnection.connect({ address: temporal.address })
    const worker = await createWorker({
      connection: native,
      namespace: 'default',
      address: temporal.address,
      taskQueue: TASK_QUEUE,
      access: TEST_ACCESS,
      workflowBundle: await makeBundle(),
      shutdownGraceSeconds: 1,
    })
    const running = worker.run()
    const connection = await Connection.connect({ address: temporal.address })
    const ends = [
      async () => {
        worker.shutdown()
        await running
        await native.close()
        await connection.close()
      },
      stopKube,
      () => (temporal as TemporalServer).stop(),
    ]
    return new BenchBed(kube, new Client({ connection }), ends)
  }

  async close(): Promise<void> {
    for (const end of this.ends) await end()
  }

  startCluster(options: Partial<SimulatedClusterOptions>): Promise<SimulatedCluster> {
    return startSimulatedCluster({
      kubernetes: this.kube.accessOf('admin'),
      cluster: 'bench',
      control: 0,
      machine: { offering: 'small', rootDiskGiB: 50 },
      readyTimeoutMs: 300_000,
      ...options,
    })
  }

  async specOf(changes: Pick<RolloutRequest, 'machines'> & Partial<RolloutRequest>): Promise<RolloutRequest> {
    return {
      cluster: 'bench',
      kubernetes: { kubeconfig: await this.kube.kubeconfigFile() },
      rollout: true,
      ...changes,
    }
  }

  /** Runs a rollout and measures its wall time in seconds. */
  async roll(spec: RolloutRequest, workflowId: string): Promise<{ seconds: number; result: RolloutResult }> {
    const startedAt = performance.now()
    const handle = await this.client.workflow.start('clusterRollout', {
      taskQueue: TASK_QUEUE,
      workflowId,
      args: [spec],
    })
    const result = (await handle.result()) as RolloutResult
    return { seconds: (performance.now() - startedAt) / 1000, result }
  }

  execute(type: string, input: unknown, workflowId: string): Promise<unknown> {
    return this.client.workflow.execute(type, { taskQueue: TASK_QUEUE, workflowId, args: [input] })
  }
}
