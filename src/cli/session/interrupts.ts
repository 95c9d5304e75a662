/** Ctrl-C, the end of a CI job, and a closed terminal. */
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const

export class Interrupted extends Error {}

/** Keeps the process alive after a signal, so that it can stop its rollout, its workers and its server. */
export class Interrupts {
  readonly #stop = new AbortController()
  readonly #interrupt = (): void => this.fail(new Interrupted())
  #onSignal = this.#interrupt

  constructor() {
    for (const signal of SIGNALS) process.on(signal, () => this.#onSignal())
    // In `noderoll run | tee log`, Ctrl-C ends tee first. A closed output must not end the process with a machine off.
    process.stdout.removeAllListeners('error').once('error', () => this.#onSignal())
    for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined)
  }

  fail(error: Error): void {
    this.#stop.abort(error)
  }

  /** Returns the result of `act`, or throws as soon as a signal arrives or `fail` is called. */
  during<T>(act: () => Promise<T>): Promise<T> {
    const { signal } = this.#stop
    return new Promise((resolve, reject) => {
      signal.throwIfAborted()
      signal.addEventListener('abort', () => reject(signal.reason))
      act().then(resolve, reject)
    })
  }

  /** From now on, a signal only calls `onSignal`. Throws if a signal has already arrived. */
  divert(onSignal: () => void): void {
    this.#stop.signal.throwIfAborted()
    this.#onSignal = onSignal
  }

  /** A signal ends the command again. */
  restore(): void {
    this.#onSignal = this.#interrupt
  }
}
