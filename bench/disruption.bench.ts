import { UPGRADE } from '../scripts/programs/cluster-programs.mjs'
import { CANNOT_RUN, runIsolated } from '../scripts/real-cluster.mjs'
import { installPrograms, measureDisruption } from './disruption.js'
import { sized } from './size.js'

// The real cluster has its own network, so this program starts itself again in that network.
if (process.env.NODEROLL_ISOLATED === undefined) {
  const code = await runIsolated([...process.execArgv, ...process.argv.slice(1)], [UPGRADE], installPrograms)
  process.exitCode = code === CANNOT_RUN ? sized({ full: code, tiny: 0 }) : code
} else {
  await measureDisruption()
}
