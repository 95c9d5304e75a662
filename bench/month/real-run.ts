import { parse } from 'yaml'
import type { SimulatedCluster } from '../../simulation/cluster.ts'
import type { KubeApi } from '../../simulation/kube-api.ts'
import { specText } from '../../src/local/init/spec-text.ts'
import { surveyCluster } from '../../src/local/init/survey.ts'
import { SIMULATED_LABELS } from '../../src/providers/simulated/recognize.ts'
import type { RolloutRequest } from '../../src/spec/schema.ts'
import { waitUntil } from '../../test/support/wait.ts'
import { BenchBed } from '../bed.ts'
import { watched } from '../cluster-watch.ts'
import { DEPLOYMENTS } from '../deployment.ts'
import { figure } from '../figure.ts'
import { sized, waitsOfSize } from '../size.ts'
import { printStepTimes } from '../step-times.ts'
import { createApp, leastReadyOf } from '../workload-mix.ts'
import { type Cluster, type ClusterNode, ZONE_LABEL } from './cluster.ts'

const SPEED = sized({ full: 1, tiny: 200 })
const WORKFLOW_ID = 'month'

/** Runs only noderoll, on Temporal and a real control plane. */
export async function rollInRealTime({ nodes, apps }: Cluster): Promise<void> {
  const bed = await BenchBed.open('real')
  const { api } = bed.kube
  const cluster = await startCluster(bed, nodes)
  try {
    for (const app of apps) await createApp(api, app, SPEED)
    await waitUntil(() => arePodsReady(api), { for: 'all pods', timeoutMs: 600_000, everyMs: 1_000 })
    const spec = await specOfInit(bed)

    const { result: seconds, leastReady, cordonedSeconds } = await watched(api, () => roll(bed, spec, nodes.length))
    const below = apps.filter((app) => (leastReady.get(app.name) ?? 0) < leastReadyOf(app))
    for (const app of below) console.error(`only ${leastReady.get(app.name)} Ready pods: ${JSON.stringify(app)}`)
    if (below.length > 0) process.exitCode = 1
    figure('month', 'workloads', apps.length, 'workloads')
    figure('month', 'workloads_below_limit', below.length, 'workloads')
    figure('month', 'minutes', seconds / 60, 'minutes')
    figure('month', 'mean_nodes_in_progress', cordonedSeconds / seconds, 'nodes')
    await printHistory(bed, nodes.length)
    await printStepTimes(bed.client, WORKFLOW_ID)
  } finally {
    await cluster.close()
    await bed.close()
  }
}

async function startCluster(bed: BenchBed, nodes: readonly ClusterNode[]): Promise<SimulatedCluster> {
  const delays = { stopMs: 0, changeMs: 0, startMs: 0, bootMs: 0 }
  const started = await bed.startCluster({ workers: nodes.length, delays })
  for (const { name, zone, restartSeconds } of nodes) {
    const labels = {
      [ZONE_LABEL]: zone,
      [SIMULATED_LABELS.port]: new URL(started.access.url).port,
      [SIMULATED_LABELS.cluster]: started.name,
    }
    await bed.kube.api.ok('PATCH', `/api/v1/nodes/${name}`, { metadata: { labels } })
    started.kubelets.script(name, { notReadyMs: (restartSeconds * 1000) / SPEED })
  }
  return started
}

async function arePodsReady(api: KubeApi): Promise<boolean> {
  return (await api.list(DEPLOYMENTS)).every(({ spec, status }) => status?.readyReplicas === spec.replicas)
}

async function specOfInit(bed: BenchBed): Promise<RolloutRequest> {
  const written = parse(specText(await surveyCluster({ kubeconfig: await bed.kube.kubeconfigFile() })))
  return { ...written, reboot: true, ...waitsOfSize() }
}

async function roll(bed: BenchBed, spec: RolloutRequest, nodeCount: number): Promise<number> {
  const { seconds, result } = await bed.roll(spec, WORKFLOW_ID)
  if (result.done.count !== nodeCount) throw new Error(`the rollout changed ${result.done.count} of ${nodeCount} nodes`)
  return seconds
}

async function printHistory(bed: BenchBed, nodeCount: number): Promise<void> {
  let [runs, events] = [0, 0]
  let runId: string | undefined
  do {
    const own = (await bed.client.workflow.getHandle(WORKFLOW_ID, runId).fetchHistory()).events ?? []
    runId = own[0]?.workflowExecutionStartedEventAttributes?.continuedExecutionRunId || undefined
    runs++
    events += own.length
  } while (runId !== undefined)
  figure('month', 'events_per_node', events / nodeCount, 'events')
  figure('month', 'workflow_runs', runs, 'runs')
}
