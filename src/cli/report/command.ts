import { type Command, InvalidArgumentError } from 'commander'
import type { TargetRequest } from '../../client/check-request.ts'
import { NoderollError } from '../../client/noderoll-error.ts'
import type { RolloutHandle } from '../../client/rollout-handle.ts'
import { addKubeconfigOptions } from '../input/kubeconfig-target.ts'
import { type RolloutOptions, workflowIdOption } from '../input/options.ts'
import { addClusterArgument, type FileOption, readAnySubject } from '../input/spec-argument.ts'
import { connected, type Session } from '../session/connected.ts'
import { ownRollout, storedName } from '../session/own-rollout.ts'
import { shown } from '../session/shown-rollout.ts'
import { reportHtml } from './html.ts'
import { reportMarkdown } from './markdown.ts'

interface ReportOptions extends RolloutOptions, FileOption {
  readonly html?: true
  readonly runId?: string
}

export function addReport(program: Command): void {
  const command: Command = addClusterArgument(addKubeconfigOptions(program.command('report')))
    .description('Print what a rollout did, as Markdown or HTML')
    .option('--html', 'Print an HTML page with a timeline')
    .option('--run-id <id>', 'Select a rollout by a run id from noderoll list', parseRunId)
    .addOption(workflowIdOption())
    .action(async (argument: string | undefined) => {
      const options = command.optsWithGlobals<ReportOptions>()
      if (options.html && options.output !== 'text')
        throw new NoderollError('usage', `--html and --output ${options.output} are two formats; use only one of them`)
      const asked = await readAnySubject(argument, options)
      await connected(options, async (session) => {
        const { output } = session
        const rollout = await selectedRollout(session, asked, options)
        const report = await (await shown(session, rollout)).report()
        // `output` would wrap long lines in a terminal, which breaks the tables.
        if (options.output === 'text')
          process.stdout.write((options.html ? reportHtml : reportMarkdown)(report, options.knownSpec))
        else output.answer(report, reportMarkdown)
      })
    })
}

async function selectedRollout(
  session: Session,
  asked: string | TargetRequest,
  { workflowId, runId }: ReportOptions,
): Promise<RolloutHandle> {
  if (runId === undefined) return ownRollout(session, asked, workflowId)
  const cluster = await storedName(session, asked)
  const { findRun } = await import('../../client/find-run.ts')
  const run = runId.includes('-') ? { workflowId, runId } : await findRun(session.client, cluster, runId)
  return session.noderoll.rollout(cluster, run.workflowId, run.runId)
}

function parseRunId(text: string): string {
  if (/^[\da-f]{8}((-[\da-f]{4}){3}-[\da-f]{12})?$/i.test(text)) return text.toLowerCase()
  throw new InvalidArgumentError('Copy the run id from noderoll list.')
}
