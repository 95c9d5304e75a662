import { UPGRADE } from '../../scripts/programs/cluster-programs.mjs'
import { CANNOT_RUN, runIsolated } from '../../scripts/real-cluster.mjs'
import { sized } from '../size.ts'

/** Starts this program again in the network of the real cluster. It has no route out, so `install` runs before. */
export async function inOwnNetwork(install: () => Promise<unknown>, measure: () => Promise<void>): Promise<void> {
  if (process.env.NODEROLL_ISOLATED !== undefined) return measure()
  const code = await runIsolated([...process.execArgv, ...process.argv.slice(1)], [UPGRADE], install)
  process.exitCode = code === CANNOT_RUN ? sized({ full: code, tiny: 0 }) : code
}
