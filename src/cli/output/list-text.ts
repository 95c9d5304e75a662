import type { ListedRollout } from '../../client/list-rollouts.ts'
import { shortRunId } from '../../core/model/holder.ts'
import { counted } from '../../core/text/lists.ts'
import { sayTimeSpan } from '../../core/time/time-span.ts'
import type { Interruption } from '../session/open-rollout.ts'
import { paragraphs, table, terminalWidth } from './layout.ts'

type Listed = ListedRollout & { readonly interruption?: Interruption }

export function listText(rollouts: readonly Listed[]): string {
  if (rollouts.length === 0) return 'no rollouts found'
  const rows = rollouts.map((one) => [
    one.cluster ?? 'unknown',
    shortRunId(one.runId),
    `${one.startedAt.slice(0, 16).replace('T', ' ')}Z`,
    one.endedAt === null ? '' : sayTimeSpan((Date.parse(one.endedAt) - Date.parse(one.startedAt)) / 1000),
    one.interruption ? 'interrupted' : one.outcome,
    sayWhat(one),
  ])
  const commands = new Set(rollouts.flatMap(({ interruption }) => (interruption ? `  ${interruption.command}` : [])))
  return paragraphs(
    table([['CLUSTER', 'RUN ID', 'STARTED', 'TOOK', 'OUTCOME', 'WHAT'], ...rows], terminalWidth()),
    commands.size === 0 ? [] : ['To continue an interrupted rollout, run:', ...commands],
  ).join('\n')
}

function sayWhat({ notice, change, nodesDone, outcome, by, workflowId, cluster }: ListedRollout): string {
  if (notice !== null) return `notice ${notice.type ?? 'of unknown type'} for ${notice.node ?? 'a node'}`
  const count = nodesDone === null ? '' : counted(nodesDone, 'node')
  const parts = [
    change ?? `rollout${count && ` of ${count}`}`,
    change !== undefined && count !== '' && outcome !== 'done' && `${count} done`,
    by !== null && `by ${by}`,
    workflowId !== `cluster-rollout/${cluster}` && `workflow ${workflowId}`,
  ]
  return parts.filter(Boolean).join('; ')
}
