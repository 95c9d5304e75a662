import { EXIT } from '../../src/cli/output/exit-codes.ts'
import { foldLines, terminalWidth } from '../../src/cli/output/layout.ts'
import { ApplicationWatch } from '../applications.ts'
import { showRollout } from '../rollout.ts'
import type { Stage } from '../stage.ts'
import { areAllBack, sayOutages } from './outages.ts'
import { applyRemedies, REMEDIES } from './remedies.ts'
import { POSTGRES } from './workloads.ts'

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
