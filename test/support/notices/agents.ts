import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { SimulatedScheduledEvents } from '../../../simulation/arm/scheduled-events.ts'
import type { KubeApiAccess } from '../../../simulation/kube-api.ts'
import { type AgentLog, runAgent } from '../../../src/agent/run-agent.ts'
import { scheduledEvents } from '../../../src/agent/scheduled-events.ts'
import type { NoticeSettings } from '../../../src/api/notices.ts'
import type { Problem } from '../../../src/core/model/problem.ts'
import { sayProblems } from '../../../src/spec/say-problems.ts'
import { readNoticeSettings } from '../../../src/worker/notice-settings.ts'

export interface AgentProcess {
  readonly pid: number
  /** Sends the signal, and returns the exit code. */
  end(signal: 'SIGTERM' | 'SIGKILL'): Promise<number | null>
}

/** Starts agents. They get their metadata address only from the simulation, which listens on 127.0.0.1. */
export class Agents {
  readonly #events: SimulatedScheduledEvents
  readonly #kubernetes: KubeApiAccess
  readonly #ends: (() => Promise<unknown>)[] = []

  constructor(events: SimulatedScheduledEvents, kubernetes: KubeApiAccess) {
    this.#events = events
    this.#kubernetes = kubernetes
  }

  /** Runs the agent of a VM in this process. */
  async start(vm: string, log: AgentLog = () => undefined): Promise<void> {
    const serviceAccount = await this.#serviceAccount()
    const access = { node: this.#events.nodeOf(vm), apiServer: this.#kubernetes.url, serviceAccount }
    const stopped = new AbortController()
    const running = runAgent(scheduledEvents(this.#events.urlOf(vm)), access, log, stopped.signal)
    this.#ends.push(() => {
      stopped.abort()
      return running
    })
  }

  /** Runs `noderoll agent`. `command` is the path of the compiled command. */
  async startProcess(vm: string, command: string): Promise<AgentProcess> {
    const { hostname, port } = new URL(this.#kubernetes.url)
    const args = ['agent', '--node', this.#events.nodeOf(vm), '--metadata-url', this.#events.urlOf(vm)]
    const child = spawn(process.execPath, [command, ...args, '--service-account', await this.#serviceAccount()], {
      stdio: ['ignore', 'ignore', 'pipe'],
      env: { KUBERNETES_SERVICE_HOST: hostname, KUBERNETES_SERVICE_PORT: port },
    })
    const kill = (): boolean => child.kill('SIGKILL')
    process.once('exit', kill)
    const closed = once(child, 'close').finally(() => process.off('exit', kill))
    const end: AgentProcess['end'] = async (signal) => {
      child.kill(signal)
      return (await closed)[0]
    }
    this.#ends.push(() => end('SIGKILL'))
    const said = String(await Promise.race([once(child.stderr, 'data'), closed]))
    child.stderr.resume()
    if (child.pid === undefined || !said.includes('Agent started')) throw new Error(`the agent did not start: ${said}`)
    return { pid: child.pid, end }
  }

  async stop(): Promise<void> {
    for (const end of this.#ends.splice(0).reverse()) await end()
  }

  async #serviceAccount(): Promise<string> {
    const folder = await mkdtemp(join(tmpdir(), 'noderoll-agent-'))
    this.#ends.push(() => rm(folder, { recursive: true }))
    await writeFile(join(folder, 'token'), this.#kubernetes.token)
    await writeFile(join(folder, 'ca.crt'), this.#kubernetes.ca)
    return folder
  }
}

/** Reads settings as a worker reads `NODEROLL_NOTICES`. */
export function noticeSettings(written: object): NoticeSettings[] {
  const problems: Problem[] = []
  const settings = readNoticeSettings(JSON.stringify(written), problems)
  if (problems.length > 0) throw new Error(sayProblems(problems))
  return settings
}
