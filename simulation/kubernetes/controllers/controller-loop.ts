import { ApiError } from '../objects/api-error.ts'
import type { Store } from '../objects/store.ts'
import type { Gate } from '../server/gate.ts'
import type { Controller } from './controller.ts'

const RETRY_MS = 100

/**
 * Runs the controllers after objects change. Several quick changes with the same key cause only one `reconcile` call.
 */
export class ControllerLoop {
  readonly #controllers: readonly Controller[]
  readonly #gate: Gate
  readonly #due: Set<string>[]
  readonly #timers = new Map<string, NodeJS.Timeout>()
  readonly #unsubscribe: (() => void)[]
  #isPaused = false
  #isScheduled = false

  /** The controllers run only while the gate is open, that is, while the API server is reachable. */
  constructor(store: Store, gate: Gate, controllers: readonly Controller[]) {
    this.#controllers = controllers
    this.#gate = gate
    this.#due = controllers.map(() => new Set())
    this.#unsubscribe = [
      gate.onOpen(() => this.#schedule()),
      store.subscribe((change) => {
        for (const [index, controller] of controllers.entries()) {
          for (const key of controller.keysOf(change)) this.#due[index]?.add(key)
        }
        this.#schedule()
      }),
    ]
  }

  /** Stops the controllers until `resume`. After that, they process all changes that happened in the meantime. */
  pause(): void {
    this.#isPaused = true
  }

  resume(): void {
    this.#isPaused = false
    this.#schedule()
  }

  close(): void {
    this.#isPaused = true
    for (const unsubscribe of this.#unsubscribe) unsubscribe()
    for (const timer of this.#timers.values()) clearTimeout(timer)
  }

  #schedule(): void {
    if (this.#isScheduled || !this.#mayRun() || this.#due.every(({ size }) => size === 0)) return
    this.#isScheduled = true
    // Let the API server send its pending responses first, because real controllers also react after a delay.
    setImmediate(() => {
      this.#isScheduled = false
      if (this.#mayRun()) this.#round()
      this.#schedule()
    })
  }

  #mayRun(): boolean {
    return !this.#isPaused && this.#gate.isOpen
  }

  #round(): void {
    for (const [index, controller] of this.#controllers.entries()) {
      const due = this.#due[index] ?? new Set()
      const keys = [...due]
      due.clear()
      for (const key of keys) this.#reconcile(index, controller, key)
    }
  }

  #reconcile(index: number, controller: Controller, key: string): void {
    let againMs: number | undefined
    try {
      againMs = controller.reconcile(key)
    } catch (error) {
      // Retry after an `ApiError`, for example if the namespace is terminating. Any other error is probably a bug:
      // print a warning and continue.
      if (error instanceof ApiError) againMs = RETRY_MS
      else process.emitWarning(error instanceof Error ? error : String(error))
    }
    const name = `${index}/${key}`
    clearTimeout(this.#timers.get(name))
    this.#timers.delete(name)
    if (againMs === undefined) return
    const timer = setTimeout(() => {
      this.#timers.delete(name)
      this.#due[index]?.add(key)
      this.#schedule()
    }, againMs)
    timer.unref()
    this.#timers.set(name, timer)
  }
}
