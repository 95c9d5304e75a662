interface Termination {
  readonly exitCode: number
  readonly reason: string
  readonly startedAt: string
  readonly finishedAt: string
}

export interface ContainerReport {
  readonly restartCount: number
  readonly state: {
    readonly running?: { readonly startedAt: string }
    readonly waiting?: { readonly reason: string; readonly message?: string }
    readonly terminated?: Termination
  }
  readonly lastState: { readonly terminated?: Termination }
}

type Run =
  | { readonly kind: 'new' }
  | { readonly kind: 'running'; readonly sinceMs: number }
  | { readonly kind: 'exited' | 'backingOff'; readonly sinceMs: number; readonly end: Termination }

/**
 * Times as multiples of the first back-off, which is 10 s on a real kubelet. The back-off grows to 300 s, and a run of
 * 600 s resets it. Source: Kubernetes, pkg/kubelet/kubelet.go and client-go/util/flowcontrol/backoff.go.
 */
const LONGEST_BACK_OFF = 30
const STABLE_RUN = 60
const NEXT_SYNC = 0.1

/** The runs and restarts of a container. All containers of a simulated pod share one. */
export class Container {
  #run: Run = { kind: 'new' }
  #restarts = 0
  #lastState: ContainerReport['lastState'] = {}
  #backOffMs = 0

  get isRunning(): boolean {
    return this.#run.kind === 'running'
  }

  /**
   * A dead container is `terminated` until the kubelet has refused a restart. Only then does its end move to
   * `lastState`. Source: Kubernetes, `convertToAPIContainerStatuses` in pkg/kubelet/kubelet_pods.go.
   */
  report(): ContainerReport {
    const run = this.#run
    const history = { restartCount: this.#restarts, lastState: this.#lastState }
    switch (run.kind) {
      case 'new':
        return { ...history, state: { waiting: { reason: 'ContainerCreating' } } }
      case 'running':
        return { ...history, state: { running: { startedAt: new Date(run.sinceMs).toISOString() } } }
      case 'exited':
        return { ...history, state: { terminated: run.end } }
      case 'backingOff': {
        const message = `back-off ${this.#backOffMs / 1000}s restarting failed container`
        return {
          ...history,
          state: { waiting: { reason: 'CrashLoopBackOff', message } },
          lastState: { terminated: run.end },
        }
      }
    }
  }

  start(): void {
    if (this.#run.kind === 'running') return
    if (this.#run.kind !== 'new') {
      this.#restarts += 1
      this.#lastState = { terminated: this.#run.end }
    }
    this.#run = { kind: 'running', sinceMs: Date.now() }
  }

  crash(firstBackOffMs: number): void {
    if (this.#run.kind === 'running' && Date.now() - this.#run.sinceMs > STABLE_RUN * firstBackOffMs)
      this.#backOffMs = 0
    this.#exit(1, 'Error')
  }

  /**
   * After a boot, a running container has ended just now, and a dead one keeps its exit code. Source: containerd,
   * internal/cri/server/restart.go. The kubelet has its back-offs only in memory.
   */
  loseInBoot(): void {
    this.#backOffMs = 0
    this.#exit(255, 'Unknown')
  }

  /** Returns the time until the next state. `upMs` is how long the program lives after each start. */
  msUntilNext(upMs: number, firstBackOffMs: number): number {
    const run = this.#run
    if (run.kind === 'new') return Infinity
    const lastsMs = { running: upMs, exited: NEXT_SYNC * firstBackOffMs, backingOff: this.#backOffMs }[run.kind]
    return run.sinceMs + lastsMs - Date.now()
  }

  /**
   * Enters the next state. The first restart has no back-off, and each later one waits twice as long as the last.
   * Source: Kubernetes, `doBackOff` in pkg/kubelet/kuberuntime/kuberuntime_manager.go.
   */
  advance(firstBackOffMs: number): void {
    const run = this.#run
    if (run.kind === 'running') this.crash(firstBackOffMs)
    else if (run.kind === 'exited' && this.#backOffMs > 0) this.#run = { ...run, kind: 'backingOff' }
    else {
      this.#backOffMs = Math.min(2 * this.#backOffMs || firstBackOffMs, LONGEST_BACK_OFF * firstBackOffMs)
      this.start()
    }
  }

  #exit(exitCode: number, reason: string): void {
    if (this.#run.kind !== 'running') return
    const times = { startedAt: new Date(this.#run.sinceMs).toISOString(), finishedAt: new Date().toISOString() }
    this.#run = { kind: 'exited', sinceMs: Date.now(), end: { exitCode, reason, ...times } }
  }
}
