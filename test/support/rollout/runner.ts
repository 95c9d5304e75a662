import { onTestFinished } from 'vitest'
import { workflowBundle } from '../temporal/bundle.ts'
import { CommandBed, type CommandProcess } from './command.ts'
import { localServerPid, stopLocalServer, temporalCli } from './local-commands.ts'

/** A computer with an empty state folder, and this spec in rollout.yaml. `installed` is the command of a package. */
export async function freshRunner(spec: object, env: Record<string, string>, installed?: string): Promise<CommandBed> {
  const bundle = installed ? {} : { NODEROLL_WORKFLOW_BUNDLE: (await workflowBundle()).codePath }
  const runner = await CommandBed.open({ TEMPORAL_CLI: await temporalCli(), ...bundle, ...env }, installed)
  onTestFinished(async () => {
    await stopLocalServer(runner.folder)
    await runner.close()
  })
  await runner.file('rollout.yaml', spec)
  return runner
}

/** Sends a signal to a command and to its Temporal server. */
export async function signalJob(runner: CommandBed, job: CommandProcess, signal: NodeJS.Signals): Promise<void> {
  const server = await localServerPid(runner.folder)
  job.signal(signal)
  process.kill(server, signal)
}
