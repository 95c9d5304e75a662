import { EXIT } from '../../src/cli/output/exit-codes.js'
import { foldLines, terminalWidth } from '../../src/cli/output/layout.js'
import { ApplicationWatch } from '../applications.js'
import { showRollout } from '../rollout.js'
import type { Stage } from '../stage.js'
import { areAllBack, sayOutages } from './outages.js'
import { applyRemedies, REMEDIES } from './remedies.js'
import { POSTGRES } from './workloads.js'

const GITEA = 'Without its PDB, selfhosted/gitea is also down while its pod moves.'

/** Prints the plan of the home cluster, follows its advice, and rolls. Returns the exit code. */
export async function showHome(stage: Stage): Promise<number> {
  const [{ kubernetes }] = stage.worlds
  const watch = await stage.cleanup.open(() => ApplicationWatch.start(kubernetes, [POSTGRES]))
  const code = await showRollout(stage, () => {
    stage.say(
      "The demo follows the plan's advice. It does the same as:",
      ...REMEDIES.map((one) => `  ${one}`),
      GITEA,
      '',
    )
    return applyRemedies(kubernetes)
  })
  const availability = await watch.availability()
  console.log(`\n${foldLines(sayOutages(availability), terminalWidth())}`)
  return areAllBack(availability) ? code : EXIT.failed
}
