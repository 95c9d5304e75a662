import type { PlanReport } from '../../api/activities.ts'
import { readCluster } from '../../local/init/read-cluster.ts'
import type { CommandContext } from '../../local/own-rights.ts'
import { targetOf } from '../../local/own-rights.ts'
import type { RolloutRequest } from '../../spec/schema.ts'

/** The plan that a command reads while its server starts. */
export class EarlyPlan {
  #plan: Promise<PlanReport | null> | undefined

  begin(request: RolloutRequest, context: CommandContext): void {
    this.#plan ??= planOfFreeCluster(request, context)
    // The command may have no use for it.
    this.#plan.catch(() => undefined)
  }

  /** Returns it once. Null if there is none. */
  async take(): Promise<PlanReport | null> {
    const plan = this.#plan
    this.#plan = Promise.resolve(null)
    return (await plan) ?? null
  }
}

/** If a rollout holds the lock, the command may have to continue it, or to wait for it. */
async function planOfFreeCluster(request: RolloutRequest, context: CommandContext): Promise<PlanReport | null> {
  const [{ planDirectly }, lease] = await Promise.all([
    import('../../local/direct-reads.ts'),
    readCluster(targetOf(request).kubernetes, ({ records }, signal) => records.lease(signal)).catch(() => null),
  ])
  return lease?.value.holder === null ? planDirectly(request, { ...context, chain: async () => 'unknown' }) : null
}
