import type { Command } from 'commander'
import { parseLimit } from './input/job-options.ts'
import type { GlobalOptions } from './input/options.ts'
import { listText } from './output/list-text.ts'
import { connected } from './session/connected.ts'

export function addList(program: Command): void {
  program
    .command('list')
    .description('List running and past rollouts')
    .argument('[cluster]', 'List only the rollouts of this cluster')
    .option('--limit <n>', 'List at most this many (default: 20)', parseLimit)
    .action(async (cluster: string | undefined, _, command: Command) => {
      const options = command.optsWithGlobals<GlobalOptions & { readonly limit?: number }>()
      await connected(options, async (session) => {
        const { interruptionOf } = await import('./session/open-rollout.ts')
        const rollouts = await session.noderoll.listRollouts({ cluster, limit: options.limit })
        const listed = rollouts.map(async (one) => {
          const interruption = one.outcome === 'running' && (await interruptionOf(session, one.workflowId))
          return { ...one, ...(interruption && { interruption }) }
        })
        session.output.answer(await Promise.all(listed), listText)
      })
    })
}
