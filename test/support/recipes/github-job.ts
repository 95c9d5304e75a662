import { spawn } from 'node:child_process'
import { readdir, readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { parse } from 'yaml'
import { runningDevServer } from '../../../src/local/dev-server.ts'
import { stopProcess } from '../../../src/local/processes.ts'
import { CommandProcess } from '../rollout/command.ts'
import { folderWith } from '../ssh/folder-with.ts'

interface Step {
  readonly if?: string
  readonly run?: string
  readonly uses?: string
  readonly env?: Readonly<Record<string, string>>
  readonly with?: { readonly path?: string }
}

interface Runner {
  readonly workspace: string
  readonly env: NodeJS.ProcessEnv
  readonly secrets: Readonly<Record<string, string>>
}

interface JobEnd {
  code: number | null
  log: string
  readonly artifacts: Record<string, string>
}

/** Starts a script with GitHub's default shell. It ends with the test at the latest. */
export function startScript(script: string, cwd: string, env: NodeJS.ProcessEnv): CommandProcess {
  const shell = spawn('bash', ['--norc', '-e', '-c', script], { cwd, env, detached: true })
  onTestFinished(() => {
    if (shell.exitCode === null && shell.signalCode === null && shell.pid) process.kill(-shell.pid, 'SIGKILL')
  })
  const command = new CommandProcess(shell)
  command.write('')
  return command
}

/** Runs the `run` steps of a workflow's only job, with a new home and temporary folder. It imitates only the upload action. */
export class GitHubJob {
  readonly ended: Promise<JobEnd>
  step: CommandProcess | null = null

  constructor(workflow: string, runner: Runner) {
    const [job] = Object.values<{ steps: Step[] }>(parse(workflow).jobs)
    this.ended = this.#run(job?.steps ?? [], runner)
  }

  async #run(steps: readonly Step[], { workspace, env, secrets }: Runner): Promise<JobEnd> {
    const temp = await folderWith({})
    onTestFinished(async () => {
      const server = await runningDevServer(join(temp, 'state'))
      if (server !== null) await stopProcess(server.pid)
    })
    const contexts: Record<string, Runner['secrets']> = { secrets, runner: { temp }, github: { workspace } }
    const filled = (text: string): string =>
      text.replaceAll(/\$\{\{ (\w+)\.(\w+) \}\}/g, (_, context, name) => contexts[context]?.[name] ?? '')
    const end: JobEnd = { code: 0, log: '', artifacts: {} }
    for (const step of steps) {
      if (end.code !== 0 && step.if !== 'always()') continue
      if (step.uses?.startsWith('actions/upload-artifact@'))
        Object.assign(end.artifacts, await takeFiles(workspace, step.with?.path ?? ''))
      if (step.run === undefined) continue
      const own = Object.fromEntries(Object.entries(step.env ?? {}).map(([name, text]) => [name, filled(text)]))
      const ofRunner = { CI: 'true', HOME: temp, RUNNER_TEMP: temp, GITHUB_RUN_ID: '7' }
      this.step = startScript(step.run, workspace, { ...env, ...ofRunner, ...own })
      const { code, stdout, stderr } = await this.step.ended
      if (code !== 0) end.code = code
      end.log += stdout + stderr
    }
    return end
  }
}

/** Also deletes the files, as the checkout of the next job would. */
async function takeFiles(folder: string, glob: string): Promise<Record<string, string>> {
  const pattern = new RegExp(`^${glob.replaceAll('.', '\\.').replaceAll('*', '.*')}$`)
  const files: Record<string, string> = {}
  for (const name of (await readdir(folder)).filter((one) => pattern.test(one))) {
    files[name] = await readFile(join(folder, name), 'utf8')
    await rm(join(folder, name))
  }
  return files
}
