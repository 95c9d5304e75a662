import { allowStartFirst, Installation } from '../../test/support/cluster/installation.ts'
import type { RealCluster } from '../../test/support/cluster/real-cluster.ts'
import { SERVER_DEFAULTS } from '../server-defaults.ts'
import { type End, nodeLimitSeconds, type Tool } from './tool.ts'

const FAILED = 1
const REFUSED = 3

export const NODEROLL: Tool = {
  name: 'noderoll',
  metricPrefix: '',
  mustBeRight: true,
  describeLimits: (seconds) =>
    `workloads.timeout and preflight.timeout ${seconds} s, drain.timeout and verify.timeout ${nodeLimitSeconds(seconds)} s`,
  rebootNodes,
}

async function rebootNodes(cluster: RealCluster, limitSeconds: number): Promise<End> {
  const noderoll = await Installation.start(cluster, SERVER_DEFAULTS)
  try {
    await allowStartFirst(cluster)
    const spec = await noderoll.init()
    const { code, output } = await noderoll.roll({
      ...spec,
      reboot: true,
      workloads: { ...spec.workloads, timeout: limitSeconds },
      preflight: { ...spec.preflight, timeout: limitSeconds },
      drain: { ...spec.drain, timeout: nodeLimitSeconds(limitSeconds) },
      verify: { ...spec.verify, timeout: nodeLimitSeconds(limitSeconds) },
    })
    if (code === 0) return { kind: 'done', output }
    if (code === FAILED || code === REFUSED) return { kind: 'stopped', output }
    throw new Error(`noderoll could not run the rollout; its exit code is ${code}\n${output}`)
  } finally {
    await noderoll.close()
  }
}
