import type { SimulatedHost } from '../../simulation/hosts/simulated-hosts.ts'
import { isReady, PATIENTLY, type RealCluster } from '../../test/support/cluster/real-cluster.ts'
import type { Workload } from '../../test/support/cluster/workloads.ts'
import { waitUntil } from '../../test/support/wait.ts'
import { type End, nodeLimitSeconds, type Tool } from './tool.ts'

export const CAREFUL_LOOP: Tool = {
  name: 'careful loop',
  metricPrefix: 'careful_',
  mustBeRight: false,
  describeLimits: (seconds) => `rollout status ${seconds} s, drain and Ready ${nodeLimitSeconds(seconds)} s`,
  rebootNodes,
}

/** A script that waits for all healthy workloads after each node, and stops at its first error. */
async function rebootNodes(cluster: RealCluster, limitSeconds: number, healthy: readonly Workload[]): Promise<End> {
  for (const host of cluster.nodes) {
    let subject = host.name
    try {
      await drainAndReboot(cluster, host, nodeLimitSeconds(limitSeconds))
      for (const { name, replicas } of healthy) {
        subject = `${replicas === 'everyNode' ? 'daemonset' : 'deployment'}/${name}`
        await cluster.kubectl('rollout', 'status', subject, `--timeout=${limitSeconds}s`)
      }
    } catch (error) {
      return { kind: 'stopped', output: `${subject}: ${error}` }
    }
  }
  return { kind: 'done', output: '' }
}

async function drainAndReboot(cluster: RealCluster, host: SimulatedHost, limitSeconds: number): Promise<void> {
  await cluster.kubectl('drain', host.name, '--ignore-daemonsets', `--timeout=${limitSeconds}s`)
  await host.shutDown()
  await host.boot()
  const isBack = async (): Promise<boolean> => {
    const node = await cluster.api.ok('GET', `/api/v1/nodes/${host.name}`)
    return isReady(node) && node.status.nodeInfo.bootID === host.ids.bootId
  }
  await waitUntil(isBack, { for: 'Ready with a new boot id', ...PATIENTLY, timeoutMs: limitSeconds * 1000 })
  await cluster.kubectl('uncordon', host.name)
}
