import { expect, it } from 'vitest'
import { UPGRADE } from '../../scripts/programs/cluster-programs.mjs'
import { ClusterBed } from '../support/cluster/cluster-bed.ts'
import { allowStartFirst, resizeTo } from '../support/cluster/installation.ts'
import { AS_A_CLOUD, behindBalancer } from '../support/cluster/load-balancer.ts'
import { NODES } from '../support/cluster/real-cluster.ts'
import { underTraffic } from '../support/cluster/traffic.ts'
import { PORT, type Workload } from '../support/cluster/workloads.ts'

it.each([
  ['a single pod', 1],
  ['a DaemonSet', 'everyNode'],
] as const)('an ingress of %s loses no request behind a slow load balancer, with the defaults', async (_, replicas) => {
  const ingress: Workload = { name: 'ingress', replicas, startSeconds: 2 }
  const { cluster, noderoll } = await ClusterBed.open(UPGRADE, ingress)
  await allowStartFirst(cluster)
  const labels = { app: ingress.name }
  const service = { metadata: { name: ingress.name, labels }, spec: { selector: labels, ports: [{ port: PORT }] } }
  if (replicas === 'everyNode') await cluster.api.ok('POST', '/api/v1/namespaces/default/services', service)
  const [pod] = await cluster.podsOf(ingress)
  const spec = {
    ...resizeTo('large', cluster),
    drain: {},
    skipNodes: NODES.filter((name) => name !== pod?.spec.nodeName),
  }

  const roll = () => underTraffic(cluster, () => noderoll.roll(spec))
  const [{ code, output }, traffic] = await behindBalancer(cluster, ingress, roll, AS_A_CLOUD)

  const failures = traffic.failuresOf(ingress)
  console.log(`${output}\n${failures.length} of ${traffic.sentTo(ingress).length} requests failed`)
  expect({ code, failures }).toEqual({ code: 0, failures: [] })
})
