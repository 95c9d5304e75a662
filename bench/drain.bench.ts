import { parseArgs } from 'node:util'
import { ensureHaproxy, UPGRADE } from '../scripts/programs/cluster-programs.mjs'
import { ensureCoreDns } from '../scripts/programs/coredns.mjs'
import { ensureDatabaseImage } from '../scripts/programs/database-image.mjs'
import { RealCluster } from '../test/support/cluster/real-cluster.ts'
import { inOwnNetwork } from './disruption/own-network.ts'
import { type Print, printer } from './disruption/requests.ts'
import { chooseArchive } from './drain/archive.ts'
import { installNoderoll, type Noderoll } from './drain/command.ts'
import { FAULTS, type Fault } from './drain/faults.ts'
import { loopWithKubectl, loopWithNoderoll } from './drain/loop.ts'
import { drainIngress, drainWorkloads } from './drain/one-node.ts'
import { timeUncordon } from './drain/uncordon-time.ts'
import { sized } from './size.ts'

// Drains and maintains real nodes under traffic, with kubectl and with the installed archive. See bench/README.md.
interface Case {
  readonly kubectl?: (print: Print, cluster: RealCluster) => Promise<void>
  readonly noderoll: (print: Print, cluster: RealCluster, noderoll: Noderoll) => Promise<void>
}

const CASES: Readonly<Record<string, Case>> = {
  node: { kubectl: drainWorkloads, noderoll: drainWorkloads },
  ingress: { kubectl: drainIngress, noderoll: drainIngress },
  'good-patch': loopCase(),
  'bad-network': loopCase(FAULTS.network),
  'bad-daemonset': loopCase(FAULTS.daemonset),
  'bad-disk': loopCase(FAULTS.disk),
  uncordon: { noderoll: timeUncordon },
}

const [flag, text] = [{ type: 'boolean' }, { type: 'string' }] as const
const { values, positionals } = parseArgs({
  options: { tool: text, archive: text, 'default-limits': flag, tiny: flag },
  allowPositionals: true,
})
const names = positionals.length > 0 ? positionals : sized({ full: Object.keys(CASES), tiny: ['node', 'good-patch'] })
const cases = names.map((name) => {
  const one = CASES[name]
  if (one === undefined) throw new Error(`${name} is not a valid case; use ${Object.keys(CASES).join(', ')}`)
  return { prefix: `${name.replace('-', '_')}_`, ...one }
})
const { tool } = values
if (tool !== undefined && tool !== 'kubectl' && tool !== 'noderoll')
  throw new Error(`${tool} is not a valid tool; use kubectl or noderoll`)

await inOwnNetwork(install, async () => {
  for (const { prefix, kubectl, noderoll } of cases) {
    if (kubectl && tool !== 'noderoll') await onNewCluster(`kubectl_${prefix}`, kubectl)
    if (tool !== 'kubectl')
      await onNewCluster(prefix, async (print, cluster) => noderoll(print, cluster, await installNoderoll(cluster)))
  }
})

async function install(): Promise<void> {
  await Promise.all([ensureHaproxy(), ensureCoreDns(), ensureDatabaseImage()])
  if (tool !== 'kubectl') await chooseArchive(values.archive)
}

function loopCase(fault?: Fault): Case {
  return {
    kubectl: (print, cluster) => loopWithKubectl(print, cluster, fault),
    noderoll: (print, cluster, noderoll) => loopWithNoderoll(print, cluster, noderoll, fault),
  }
}

async function onNewCluster(prefix: string, measure: NonNullable<Case['kubectl']>): Promise<void> {
  const cluster = await RealCluster.start(UPGRADE)
  try {
    await measure(printer('drain', prefix), cluster)
  } catch (error) {
    console.error(await cluster.kubectl('get', 'pods,nodes', '--all-namespaces', '--output=wide').catch(String))
    throw error
  } finally {
    await cluster.close()
  }
}
