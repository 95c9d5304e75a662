import type { Command } from 'commander'
import type { ListedRollout } from '../client/list-rollouts.js'
import { counted } from '../core/progress.js'
import { sayTimeSpan } from '../core/time/time-span.js'
import { parseLimit } from './input/job-options.js'
import type { GlobalOptions } from './input/options.js'
import { table, terminalWidth } from './output/layout.js'
import { connected } from './session/connected.js'

export function addList(program: Command): void {
  program
    .command('list')
    .description('List running and past rollouts')
    .argument('[cluster]', 'List only the rollouts of this cluster')
    .option('--limit <n>', 'List at most this many (default: 20)', parseLimit)
    .action(async (cluster: string | undefined, _, command: Command) => {
      const options = command.optsWithGlobals<GlobalOptions & { readonly limit?: number }>()
      await connected(options, async ({ noderoll, output }) => {
        output.answer(await noderoll.listRollouts({ cluster, limit: options.limit }), listText)
      })
    })
}

function listText(rollouts: readonly ListedRollout[]): string {
  if (rollouts.length === 0) return 'no rollouts found'
  const rows = rollouts.map((one) => [
    one.cluster ?? 'unknown',
    `${one.startedAt.slice(0, 16).replace('T', ' ')}Z`,
    one.endedAt === null ? '' : sayTimeSpan((Date.parse(one.endedAt) - Date.parse(one.startedAt)) / 1000),
    one.outcome,
    sayWhat(one),
  ])
  return table([['CLUSTER', 'STARTED', 'TOOK', 'OUTCOME', 'WHAT'], ...rows], terminalWidth()).join('\n')
}

function sayWhat({ notice, nodesDone, by, workflowId, cluster }: ListedRollout): string {
  if (notice !== null) return `notice ${notice.type ?? 'of unknown type'} for ${notice.node ?? 'a node'}`
  const parts = [
    'rollout',
    nodesDone !== null && `of ${counted(nodesDone, 'node')}`,
    by !== null && `by ${by}`,
    workflowId !== `cluster-rollout/${cluster}` && `(workflow ${workflowId})`,
  ]
  return parts.filter(Boolean).join(' ')
}
