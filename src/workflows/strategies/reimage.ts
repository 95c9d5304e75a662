import { restart } from './restart.ts'
import type { Strategy } from './strategy.ts'

/** Has the same steps as `restart`. For this strategy, `resizeMachine` also creates the root disk again. */
export const reimage: Strategy = {
  ...restart,
  /** Starts the machine. Its node stays cordoned, because the machine may still have its old root disk. */
  async compensate(node, failed) {
    const started = await restart.compensate(node, failed)
    return started.kind === 'broken' ? started : { kind: 'broken', why: 'the machine may still have its old root disk' }
  },
}
