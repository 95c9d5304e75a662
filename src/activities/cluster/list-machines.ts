import type { Freshness, KeptReadsOf, Listing } from '../../ports/machines.ts'
import type { Step } from '../run/define-step.ts'

/** Only a wait of this length is worth a report. */
const REPORT_AFTER_MS = 5_000

/** Lists the machines. If the list waits for the rate limit of this worker, `progress` says so. */
export async function listMachines(
  { connections: { machines }, attempt }: Step,
  freshness: Freshness,
  keptReadsOf?: KeptReadsOf,
): Promise<Listing> {
  const timer = setInterval(() => {
    const why = machines.whyListWaits?.()
    if (why) void attempt.waitsFor([why])
  }, REPORT_AFTER_MS)
  try {
    return await machines.list(attempt.signal, freshness, keptReadsOf)
  } finally {
    clearInterval(timer)
  }
}
