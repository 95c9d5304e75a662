import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { ROOT } from '../scripts/install.mjs'
import { UPGRADE } from '../scripts/programs/cluster-programs.mjs'
import { ensureTemporalCli } from '../scripts/programs/temporal-cli.mjs'
import { isReady, PATIENTLY, RealCluster } from '../test/support/cluster/real-cluster.ts'
import { underTraffic } from '../test/support/cluster/traffic.ts'
import { ensureOpenTofu, poolsInState, servePools, writeProject } from '../test/support/terraform/pool-project.ts'
import { waitUntil } from '../test/support/wait.ts'
import { startHostService } from './bad-changes/host-faults.ts'
import { changedDefaults } from './changed-defaults.ts'
import { inOwnNetwork } from './disruption/own-network.ts'
import { printer, printRequests } from './disruption/requests.ts'
import { BUDGET, PAIR, SINGLE } from './disruption/workloads.ts'
import { buildCommand, drainWithKubectl } from './drain/command.ts'
import { NEVER_READY_CART } from './move/scenarios.ts'
import { sized } from './size.ts'

// The real OpenTofu replaces a pool of real nodes under traffic, with and without the module. See bench/README.md.
const POOLS: Readonly<Record<string, readonly string[]>> = { blue: ['w-1', 'w-2'], green: ['w-3', 'w-4'] }
const WORKLOADS = [BUDGET, SINGLE, PAIR, NEVER_READY_CART]
const AFTERMATH_SECONDS = sized({ full: 30, tiny: 1 })
const MOVE = {
  program: [process.execPath, join(ROOT, 'dist/cli/main.js')],
  ...changedDefaults('noderoll', sized({ full: { soak: '30s' }, tiny: { soak: '1s' } })),
}

await inOwnNetwork(
  () => Promise.all([ensureOpenTofu(), buildCommand()]),
  async () => {
    const cluster = await RealCluster.start(UPGRADE, Object.values(POOLS).flat())
    try {
      for (const isBad of sized({ full: [false, true], tiny: [false] })) {
        await measure(cluster, isBad, undefined)
        const failures = await measure(cluster, isBad, { ...MOVE, kubeconfig: cluster.kubeconfig })
        if (failures > 0) throw new Error(`${failures} requests failed with the module`)
      }
    } finally {
      await cluster.close()
    }
  },
)

async function measure(cluster: RealCluster, isBad: boolean, move: object | undefined): Promise<number> {
  const print = printer('terraform', `${move ? '' : 'alone_'}${isBad ? 'bad' : 'good'}_`)
  await cluster.deleteWorkloads()
  await removeNodes(cluster, Object.values(POOLS).flat())
  await startHostService(cluster)
  for (const name of isBad ? (POOLS.green ?? []) : []) await cluster.hosts.host(name).run('systemctl stop host-service')
  const [server, folder] = [
    await servePools((pool) => addPool(cluster, pool)),
    await mkdtemp(join(cluster.hosts.folder, 'project-')),
  ]
  const env = {
    PATH: process.env.PATH,
    HOME: folder,
    KUBECONFIG: cluster.kubeconfig,
    TEMPORAL_CLI: await ensureTemporalCli(),
  }
  const tofu = async (...args: string[]): Promise<number> => {
    const child = spawn(await ensureOpenTofu(), args, {
      cwd: folder,
      env,
      stdio: ['ignore', process.stderr, process.stderr],
    })
    return (await once(child, 'close'))[0]
  }
  try {
    await writeProject(folder, server, 'blue', move)
    if ((await tofu('init')) + (await tofu('apply', '-auto-approve')) !== 0)
      throw new Error('the first apply has failed')
    await cluster.deploy(WORKLOADS)
    await writeProject(folder, server, 'green', move)
    const [code, traffic] = await underTraffic(cluster, async () => {
      const startedAt = performance.now()
      const ended = await tofu('apply', '-auto-approve')
      if (!(await poolsInState(folder)).includes('blue')) await deletePool(cluster, 'blue')
      print('duration', (performance.now() - startedAt) / 1000, 's')
      await sleep(AFTERMATH_SECONDS * 1000)
      return ended
    })
    if (code !== Number(isBad && move !== undefined)) throw new Error(`the apply has ended with exit code ${code}`)
    const left = (await cluster.nodeObjects()).filter(({ metadata }) => metadata.labels?.pool === 'blue')
    print('old_nodes_left', left.length, 'nodes')
    return printRequests(print, traffic, WORKLOADS)
  } finally {
    server.close()
  }
}

async function addPool(cluster: RealCluster, pool: string): Promise<void> {
  const names = POOLS[pool] ?? []
  for (const name of names) await cluster.hosts.host(name).run('systemctl start kubelet')
  const haveJoined = async (): Promise<boolean> => {
    const own = (await cluster.nodeObjects()).filter(({ metadata }) => names.includes(metadata.name))
    return own.filter((node) => isReady(node) && node.spec.taints === undefined).length === names.length
  }
  await waitUntil(haveJoined, { for: `the pool ${pool}`, ...PATIENTLY })
  await cluster.kubectl('label', 'nodes', ...names, 'role=web', `pool=${pool}`)
}

/** As on the clouds, the deletion of a pool drains its nodes. */
async function deletePool(cluster: RealCluster, pool: string): Promise<void> {
  const names = POOLS[pool] ?? []
  await cluster.kubectl('cordon', ...names)
  for (const name of names) await drainWithKubectl(cluster, name)
  await removeNodes(cluster, names)
}

async function removeNodes(cluster: RealCluster, names: readonly string[]): Promise<void> {
  for (const name of names) await cluster.hosts.host(name).run('systemctl stop kubelet')
  await cluster.kubectl('delete', 'nodes', '--ignore-not-found', ...names)
}
