import type { PlanReport } from '../src/api/activities.ts'
import { DEFAULT_SPEC } from '../src/cli/output/known-spec.ts'
import { createOutput } from '../src/cli/output/output.ts'
import { planText } from '../src/cli/output/plan-text.ts'
import { exitCodeOf, sayError } from '../src/cli/output/say-error.ts'
import { followRollout } from '../src/cli/session/follow-rollout.ts'
import { NoderollClient } from '../src/client/noderoll-client.ts'
import { NoderollError } from '../src/client/noderoll-error.ts'
import { workflowPage } from '../src/client/web-ui.ts'
import { listsOf } from '../src/core/findings/lists.ts'
import { progressTab } from '../src/core/monitoring/progress-tab.ts'
import { type Stage, TASK_QUEUE } from './stage.ts'

/** Prints the plan, and rolls. Returns the exit code of the rollout, also if it fails. */
export async function showRollout(stage: Stage, afterPlan?: () => Promise<void>): Promise<number> {
  const { client, temporal, ended, say } = stage
  const [{ spec }] = stage.worlds
  const noderoll = new NoderollClient({ client, taskQueue: TASK_QUEUE })
  const output = createOutput('text')
  // With --keep, the second terminal has this file.
  output.knownSpec.use(DEFAULT_SPEC)
  const plan = await noderoll.planRollout(spec)
  say(
    'The plan. Its duration is for real machines.',
    'The demo has faster machines, and watches new pods only briefly.',
    '',
  )
  output.answer(withoutShortWaits(plan), (one) => `${planText(one, output)}\n`)
  output.hasShownPlan(plan)

  await afterPlan?.()
  const rollout = await noderoll.startRollout(spec, { by: 'npm run demo', specFile: DEFAULT_SPEC, change: plan.change })
  const webUi = progressTab(workflowPage(`${temporal.uiUrl}`, temporal.namespace, rollout.workflowId), rollout.runId)
  say("The rollout has started. Follow it in Temporal's Web UI:", webUi, '')
  // After Ctrl-C, noderoll notes that the rollout continues. Here, it ends with the demo.
  const note = (text: string): void => (ended.aborted ? undefined : output.note(text))
  const code = await followRollout(rollout, { ...output, note }).catch((error: unknown) => {
    if (!(error instanceof NoderollError) || error.result === null) throw error
    console.error(sayError(error, output.knownSpec))
    return exitCodeOf(error)
  })
  ended.throwIfAborted()
  console.log()
  say(`The rollout ended with exit code ${code}`)
  return code
}

/** The demo explains its short waits itself. The plan's advice to lengthen them is for the author of a spec. */
function withoutShortWaits({ findings = [], ...plan }: PlanReport): PlanReport {
  const others = findings.filter(({ code }) => code !== 'shortWorkloadTimeout')
  return { ...plan, ...listsOf(others), findings: others }
}
