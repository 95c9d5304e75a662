import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import type { RolloutReport } from '../../../src/core/report/report.ts'
import { freePort } from '../run/ports.ts'
import { workflowBundle } from '../temporal/bundle.ts'
import { withDefaultPortAt } from '../temporal/default-port.ts'
import { CommandBed } from './command.ts'
import { stopLocalServer, temporalCli } from './local-commands.ts'

/** A computer without state, which has this spec as rollout.yaml. Its commands bring their own Temporal server. */
export async function commandsFor(
  spec: object,
  env: Readonly<Record<string, string>> = {},
  main?: string,
): Promise<CommandBed> {
  const commands = await CommandBed.open(
    {
      ...withDefaultPortAt(await freePort()),
      TEMPORAL_CLI: await temporalCli(),
      NODEROLL_WORKFLOW_BUNDLE: (await workflowBundle()).codePath,
      ...env,
    },
    main,
  )
  onTestFinished(() => stopLocalServer(commands.folder).finally(() => commands.close()))
  await commands.file('rollout.yaml', spec)
  return commands
}

export async function reportIn({ folder }: CommandBed): Promise<RolloutReport> {
  return JSON.parse(await readFile(join(folder, 'report.json'), 'utf8'))
}
