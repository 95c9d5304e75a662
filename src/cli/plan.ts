import { styleText } from 'node:util'
import type { Command } from 'commander'
import type { PlannedGroup, PlanReport } from '../api/activities.js'
import { NoderollError } from '../client/noderoll-error.js'
import type { RolloutHandle } from '../client/rollout-handle.js'
import { counted } from '../core/progress.js'
import { addJobOptions, firstJobOption, type JobOptions, readJob } from './input/job-options.js'
import { type RolloutOptions, specFileOption, workflowIdOption } from './input/options.js'
import { changeLines, hasFailure, otherWays } from './output/change-text.js'
import { EXIT } from './output/exit-codes.js'
import { paragraphs } from './output/layout.js'
import { poolLines } from './output/progress-text.js'
import { scopeLines } from './output/scope-text.js'
import { connected } from './session/connected.js'

interface PlanOptions extends RolloutOptions, JobOptions {
  readonly file?: string
}

export function addPlan(program: Command): void {
  const plan = program
    .command('plan')
    .description('Show what a rollout will do, without changing anything')
    .argument('[cluster]', 'Show the plan of the running rollout of this cluster')
    .addOption(specFileOption().makeOptionMandatory(false))
  addJobOptions(plan)
    .addOption(workflowIdOption())
    .action(async (cluster: string | undefined, _, command: Command) => {
      const options = command.optsWithGlobals<PlanOptions>()
      const { file, workflowId } = options
      const flag = firstJobOption(options)
      if ((cluster === undefined) === (file === undefined)) {
        throw new NoderollError('usage', 'the command plan needs either --file or the name of a cluster')
      }
      if (cluster !== undefined && flag !== undefined) {
        const what = flag === '--pool' ? 'pools' : 'nodes'
        throw new NoderollError('usage', `${flag} needs --file: the ${what} of a running rollout cannot change`)
      }
      const asked = cluster ?? (await readJob(file ?? '', options))
      await connected(options, async ({ noderoll, output }) => {
        const plan =
          typeof asked === 'string'
            ? await planOf(await noderoll.findRollout(asked, workflowId))
            : await noderoll.planRollout(asked)
        output.answer(plan, planText)
        if (plan.refusals.length > 0) process.exitCode = EXIT.refused
      })
    })
}

async function planOf(rollout: RolloutHandle): Promise<PlanReport> {
  const plan = await rollout.plan()
  if (plan !== null) return plan
  const why =
    'the rollout started a moment ago, or it only stores settings and changes no nodes (rollout: false in the spec)'
  throw new NoderollError('notFound', `the rollout of ${rollout.cluster} has no plan: ${why}`)
}

const REPAIR = 'Fix the cause first: no other node gets the change while the failure lasts'
const CONTINUE = 'The next rollout of the pool continues at the stored stage'

/** Returns the start of the question that `noderoll run` asks. `rolls` is the field `rollout` of the spec. */
export function sayAction(plan: PlanReport, rolls: boolean): string {
  if (rolls && plan.nodeCount > 0) return `Roll ${counted(plan.nodeCount, 'node')}`
  return rolls && hasOpenChecks(plan) ? 'Check the open change' : 'Store the settings'
}

function hasOpenChecks({ openChanges = [], pools }: PlanReport): boolean {
  return openChanges.some(({ pool }) => !pools.some((one) => one.pool === pool && one.rolled === false))
}

export function planText(plan: PlanReport): string {
  const { cluster, expectedSeconds, nodeCount, openChanges = [] } = plan
  const duration = expectedSeconds ? `, about ${roughly(expectedSeconds)}` : ''
  const idle = hasOpenChecks(plan) ? 'no node to change, but the open change needs its checks' : 'nothing to do'
  // A host that noderoll cannot read or check is not counted, although it may need the change.
  const none = plan.refusals.length > 0 ? 'the rollout cannot begin' : idle
  const what = nodeCount === 0 ? none : `${counted(nodeCount, 'node')}${duration}`
  const stores = plan.onlyStores ? 'only stores the settings; with "rollout: true": ' : ''
  return paragraphs(
    [
      styleText('bold', `${cluster}: ${stores}${what}`),
      ...plan.refusals.map((why) => styleText('red', `refused: ${why}`)),
    ],
    changeLines(openChanges),
    openChanges.length === 0 ? [] : [hasFailure(openChanges) ? REPAIR : CONTINUE, ...otherWays(cluster, openChanges)],
    plan.pools.flatMap(({ pool, why = [] }) => why.map((reason) => `pool ${pool}: ${reason}`)),
    // Older versions of noderoll return a plan without `order`.
    (plan.order ?? []).flatMap(groupLines),
    [
      ...plan.startsStopped.map((node) => styleText('yellow', `will start the stopped machine of ${node}`)),
      ...plan.skipped.map((skip) => styleText('yellow', `will skip ${skip.name}: ${skip.why}`)),
      ...(plan.impact ?? []).map((line) => styleText('yellow', `impact: ${line}`)),
      ...plan.warnings.map((warning) => styleText('yellow', `warning: ${warning}`)),
      ...(plan.notMeasured ?? []).map(
        (pool) => `note: the duration is only a guess, because noderoll has not rolled pool ${pool} yet`,
      ),
      ...plan.notes.map((note) => `note: ${note}`),
    ],
    poolLines(plan.pools),
    scopeLines(plan.scope),
  ).join('\n')
}

function groupLines({ pool, recovery, atOnce, nodeCount, nodes }: PlannedGroup): string[] {
  const unnamed = nodeCount - nodes.length
  return [
    `${pool}${recovery ? ' (recovery)' : ''}, at most ${counted(Math.min(atOnce, nodeCount), 'node')} at a time:`,
    ...nodes.map((node) => `  ${node}`),
    ...(unnamed > 0 ? [`  and ${counted(unnamed, 'more node')}`] : []),
  ]
}

/** Formats a duration as `45 min` or `3 h`. */
function roughly(seconds: number): string {
  const minutes = Math.ceil(seconds / 60)
  return minutes < 100 ? `${minutes} min` : `${Math.round(minutes / 60)} h`
}
