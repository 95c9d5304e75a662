// The monthly round of a cluster with many workloads, with the spec that `noderoll init` writes.

import { clusterOf } from './month/cluster.ts'
import { compareTools } from './month/compare.ts'
import { type Options, readOptions, USAGE } from './month/options.ts'

const options = validOptions()
if (options === null) process.exitCode = 2
else
  for (const cluster of options.nodeCounts.map(clusterOf)) {
    if (options.isReal) await (await import('./month/real-run.ts')).rollInRealTime(cluster)
    else await compareTools(cluster, options)
  }

function validOptions(): Options | null {
  try {
    return readOptions(process.argv.slice(2))
  } catch (error) {
    console.error(`${(error as Error).message}\n${USAGE}`)
    return null
  }
}
