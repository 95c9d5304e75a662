import { CancellationScope, isCancellation } from '@temporalio/workflow'

/** Lets several nodes wait for one run of a step. */
export class SharedSteps<T> {
  private readonly running = new Map<string, Promise<T>>()

  /** A pause can cancel the node that has started the step. A node that must go on then starts it again. */
  async run(key: string, start: () => Promise<T>): Promise<T> {
    const shared = this.running.get(key)
    if (shared === undefined) {
      const own = start().finally(() => this.running.delete(key))
      this.running.set(key, own)
      return own
    }
    return shared.catch((error: unknown) => {
      if (!isCancellation(error) || CancellationScope.current().consideredCancelled) throw error
      return this.run(key, start)
    })
  }
}
