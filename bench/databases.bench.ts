import { parseArgs } from 'node:util'
import { UPGRADE } from '../scripts/programs/cluster-programs.mjs'
import { ensureDatabaseImage } from '../scripts/programs/database-image.mjs'
import { CANNOT_RUN, runIsolated } from '../scripts/real-cluster.mjs'
import { installRelease } from '../test/compatibility/releases.ts'
import { measureResize } from './databases/measure.ts'
import { resizeWithKubectl, resizeWithNoderoll } from './databases/tools.ts'
import { sized } from './size.ts'

const flag = { type: 'boolean' } as const
const { values } = parseArgs({
  options: { kubectl: flag, 'only-kubectl': flag, commit: { type: 'string' }, tiny: flag },
})
const build = values.commit === undefined ? null : await installRelease(values.commit)

// The real cluster has its own network, so this program starts itself again in that network.
if (process.env.NODEROLL_ISOLATED === undefined) {
  const install = async (): Promise<void> => void (await ensureDatabaseImage())
  const code = await runIsolated([...process.execArgv, ...process.argv.slice(1)], [UPGRADE], install)
  process.exitCode = code === CANNOT_RUN ? sized({ full: code, tiny: 0 }) : code
} else {
  if (values.kubectl || values['only-kubectl'])
    await measureResize('careful_', (cluster, measure) => measure(() => resizeWithKubectl(cluster)))
  if (!values['only-kubectl']) {
    const { lost, broken } = await measureResize('', (cluster, measure) => resizeWithNoderoll(cluster, measure, build))
    if (lost > 0) throw new Error(`noderoll reported "done", but the databases have lost ${lost} acknowledged writes`)
    if (broken.length > 0)
      throw new Error(`noderoll reported "done", but these instances do not work: ${broken.join(', ')}`)
  }
}
