import type { CheckOptions } from '../check/run-check.ts'
import type { CheckReport } from '../core/check/report.ts'

export type { CheckOptions }

/** Forecasts what a drain of each node would break. It needs no Temporal, and changes nothing. Throws a `NoderollError`. */
export async function checkCluster(options: CheckOptions = {}): Promise<CheckReport> {
  // Other users of the client must not load the library for Kubernetes.
  const { runCheck } = await import('../check/run-check.ts')
  return await runCheck(options)
}
