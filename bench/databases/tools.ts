import { MEMORY_MIB } from '../../test/support/cluster/host-cloud.ts'
import { HostDriver } from '../../test/support/cluster/host-driver.ts'
import { allowStartFirst, Installation } from '../../test/support/cluster/installation.ts'
import type { RealCluster } from '../../test/support/cluster/real-cluster.ts'
import type { Installation as Build } from '../../test/support/rollout/command-worker.ts'
import { changedDefaults } from '../changed-defaults.ts'
import { SERVER_DEFAULTS } from '../server-defaults.ts'
import { sized } from '../size.ts'
import type { Measure } from './measure.ts'
import { DATABASES, RESIZED } from './scenario.ts'

/** Changes only the offering in the spec from `init`. Without a build, it runs this checkout. */
export async function resizeWithNoderoll(cluster: RealCluster, measure: Measure, build: Build | null): Promise<void> {
  const driver = await HostDriver.start(cluster.cloud, cluster.hosts.folder)
  const access = { programs: [driver.program] }
  let noderoll: Installation | undefined
  try {
    noderoll = await (build === null
      ? Installation.start(cluster, SERVER_DEFAULTS, access)
      : Installation.startRelease(cluster, build, SERVER_DEFAULTS, access))
    await allowStartFirst(cluster)
    const spec = await noderoll.init(['--program', driver.program])
    const pools = { worker: { ...spec.pools?.worker, offering: 'large' } }
    const shorter = sized({ full: {}, tiny: { nodes: [...RESIZED], workloads: { timeout: 120 } } })
    const installed = noderoll
    await measure(async () => {
      const { code, output } = await installed.roll({ ...spec, pools, ...changedDefaults('noderoll', shorter) })
      console.error(output)
      if (code !== 0) throw new Error(`the rollout did not complete; its exit code is ${code}`)
    })
  } finally {
    await noderoll?.close()
    await driver.close()
  }
}

/** The careful loop: after each node, it waits until all pods of all databases are Ready. */
export async function resizeWithKubectl(cluster: RealCluster): Promise<void> {
  const kubectl = (...args: string[]): Promise<string> => cluster.kubectl(...args, '--timeout=10m')
  for (const node of RESIZED) {
    const host = cluster.hosts.host(node)
    await kubectl('drain', node, '--ignore-daemonsets')
    await host.shutDown()
    await host.setMemory(MEMORY_MIB.large)
    await host.boot()
    await kubectl('wait', `node/${node}`, `--for=jsonpath={.status.nodeInfo.bootID}=${host.ids.bootId}`)
    await kubectl('wait', `node/${node}`, '--for=condition=Ready')
    await cluster.kubectl('uncordon', node)
    for (const { name } of DATABASES) await kubectl('rollout', 'status', `statefulset/${name}`)
  }
}
