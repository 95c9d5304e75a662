import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import type { PodPlace } from '../../../src/core/safety/self-hosting.ts'
import { freeze, thaw } from '../freeze.ts'
import { compileCache, compiled } from '../run/compiled.ts'
import { workflowBundle } from '../temporal/bundle.ts'
import type { KillPoint } from './kill-point.ts'

export interface WorkerProcessSettings {
  readonly address: string
  readonly namespace: string
  readonly taskQueue: string
  /** The point at which the worker kills itself. */
  readonly killPoint?: KillPoint
  /** The simulated pod and node of the worker. */
  readonly place?: PodPlace
  /** The Temporal address that noderoll uses to check whether Temporal runs in the cluster. Default: `address`. */
  readonly knowsTemporalAs?: string
}

/** A worker in a separate process, which a test can kill or pause. */
export class WorkerProcess {
  /** The name of this worker in Temporal. */
  readonly identity: string
  private readonly child: ChildProcess

  private constructor(child: ChildProcess, identity: string) {
    this.child = child
    this.identity = identity
  }

  static async start(settings: WorkerProcessSettings): Promise<WorkerProcess> {
    const child = fork(await compiled('test/support/rollout/worker-main.ts'), {
      // A larger heap for new objects saves CPU time (see vitest.config.ts).
      execArgv: ['--max-semi-space-size=32'],
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
      env: {
        ...process.env,
        ...(await compileCache()),
        ADDRESS: settings.address,
        NAMESPACE: settings.namespace,
        TASK_QUEUE: settings.taskQueue,
        KNOWN_AS: settings.knowsTemporalAs ?? settings.address,
        BUNDLE: (await workflowBundle()).codePath,
        ...(settings.place === undefined ? {} : { PLACE: JSON.stringify(settings.place) }),
        ...(settings.killPoint === undefined ? {} : { KILL_POINT: JSON.stringify(settings.killPoint) }),
      },
    })
    for (const stream of [child.stdout, child.stderr]) stream?.on('data', (text) => process.stderr.write(text))
    const ended = once(child, 'exit').then(([code]) => {
      throw new Error(`the worker process ended with ${code} before it was ready`)
    })
    const [identity] = await Promise.race([once(child, 'message'), ended])
    ended.catch(() => undefined)
    return new WorkerProcess(child, identity)
  }

  get running(): boolean {
    return this.child.exitCode === null && this.child.signalCode === null
  }

  /** True if the process was killed, even if it has not ended yet. */
  get wasKilled(): boolean {
    return this.child.killed || !this.running
  }

  /** Waits until the process has ended, and returns the signal that ended it. */
  async exited(): Promise<NodeJS.Signals | null> {
    if (!this.running) return this.child.signalCode
    const [, signal] = (await once(this.child, 'exit')) as [number | null, NodeJS.Signals | null]
    return signal
  }

  private get pid(): number {
    if (this.child.pid === undefined) throw new Error('the worker did not start')
    return this.child.pid
  }

  /** Kills the process immediately, like `kill -9`. */
  kill(): void {
    this.child.kill('SIGKILL')
  }

  /** Pauses the process to simulate a machine that hangs. */
  pause(): void {
    freeze(this.pid)
  }

  resume(): void {
    thaw(this.pid)
  }

  /** Kills the process, even if it is paused, and waits until it has ended. */
  async end(): Promise<void> {
    if (!this.running) return
    const gone = once(this.child, 'exit')
    this.child.kill('SIGKILL')
    await gone
  }
}
