import type { Command } from 'commander'
import { type AgentOptions, agentSettings } from '../agent/agent-settings.ts'
import type { AgentLog } from '../agent/run-agent.ts'
import { printableJson } from '../core/text/printable.ts'
import { invalidSettings } from './session/connected.ts'

/** Keeps the heap small and the compilers off. Without this, some thousand polls double the agent's memory. */
const SMALL_MEMORY = '--optimize-for-size --semi-space-growth-factor=1 --no-opt --no-maglev --no-sparkplug'

export function addAgent(program: Command): void {
  program
    .command('agent')
    .description("Report Azure's scheduled events on this node")
    .requiredOption('--node <name>', 'Write to this Node, on which the agent runs')
    .requiredOption('--metadata-url <url>', "Read the events from this address of Azure's metadata service")
    .option('--service-account <folder>', "Read token and ca.crt from this folder, not from the pod's")
    .action(async (options: AgentOptions) => {
      const { access, problems } = agentSettings(options, process.env)
      if (problems.length > 0) throw invalidSettings(problems)
      const { setFlagsFromString } = await import('node:v8')
      setFlagsFromString(SMALL_MEMORY)
      const { runAgent } = await import('../agent/run-agent.ts')
      const { scheduledEvents } = await import('../agent/scheduled-events.ts')
      const stopped = new AbortController()
      for (const signal of ['SIGTERM', 'SIGINT']) process.on(signal, () => stopped.abort())
      const log: AgentLog = (level, message, fields) => {
        process.stderr.write(`${printableJson({ time: new Date().toISOString(), level, message, ...fields })}\n`)
      }
      log('INFO', 'Agent started', { node: access.node, metadataUrl: options.metadataUrl })
      await runAgent(scheduledEvents(options.metadataUrl), access, log, stopped.signal)
    })
}
