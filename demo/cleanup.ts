import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/** Remembers what the demo has started, so that nothing stays behind if it ends halfway. */
export class Cleanup {
  readonly #stops: (() => unknown)[] = []
  #hasBegun = false

  add(stop: () => unknown): void {
    this.#stops.push(stop)
  }

  /** Starts a part. If the cleanup begins meanwhile, it waits for this part, and the caller gets an error. */
  async start<T>(start: () => Promise<T>, stop: (part: T) => unknown): Promise<T> {
    this.#refuseIfBegun()
    const starting = start()
    this.add(() => starting.then(stop, () => undefined))
    const part = await starting
    this.#refuseIfBegun()
    return part
  }

  open<T extends { close(): unknown }>(start: () => Promise<T>): Promise<T> {
    return this.start(start, (part) => part.close())
  }

  folder(): Promise<string> {
    return this.start(
      () => mkdtemp(join(tmpdir(), 'noderoll-demo-')),
      (folder) => rm(folder, { recursive: true, force: true }),
    )
  }

  /** Stops all parts, the last one first. Throws only after it has tried each one. */
  async run(): Promise<void> {
    this.#hasBegun = true
    const errors: unknown[] = []
    for (let stop = this.#stops.pop(); stop !== undefined; stop = this.#stops.pop()) {
      try {
        await stop()
      } catch (error) {
        errors.push(error)
      }
    }
    if (errors.length > 0) throw new AggregateError(errors, `the demo could not clean up: ${errors.join('; ')}`)
  }

  #refuseIfBegun(): void {
    if (this.#hasBegun) throw new Error('the demo has ended')
  }
}
