import { restart } from './restart.js'
import type { Strategy } from './strategy.js'

/** Has the same steps as `restart`. For this strategy, `startMachine` also creates the root disk again. */
export const reimage: Strategy = {
  act: restart.act,
  /** Starts the machine. Its node stays cordoned, because the machine may still have its old root disk. */
  async settle(job, context) {
    const settled = await restart.settle(job, context)
    return settled.kind === 'broken' ? settled : { kind: 'broken', why: 'the machine may still have its old root disk' }
  },
}
