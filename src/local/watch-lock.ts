import { isSilentSince, type Lock } from '../core/cluster/lock.ts'

const POLL_MS = 1_000
/** After a longer gap between two answers, the API server or this computer was away. */
const LONGEST_GAP_MS = 10_000
const LONGEST_WATCH_MS = 15 * 60_000

/**
 * Watches the Lease until its holder counts as silent. Compares no time of the holder with this computer's clock.
 * The count starts again after each outage, because a live holder cannot renew while the only API server reboots.
 * `read` returns null if the Lease is unreadable.
 */
export async function watchLock(
  first: Lock,
  read: () => Promise<Lock | null>,
  onOutage?: () => void,
): Promise<'silent' | 'changed' | 'unknown'> {
  const neededMs = 1000 * (first.signOfLife?.silentAfterSeconds ?? Number.POSITIVE_INFINITY)
  const startMs = performance.now()
  let answeredAtMs = startMs
  let silentMs = 0
  let wasReadable = true
  while (performance.now() - startMs < LONGEST_WATCH_MS) {
    await new Promise((resolve) => setTimeout(resolve, POLL_MS))
    const now = await read()
    if (now !== null && !isSilentSince(first, now)) return 'changed'
    if (now === null && wasReadable) onOutage?.()
    wasReadable = now !== null
    const gapMs = performance.now() - answeredAtMs
    answeredAtMs += gapMs
    silentMs = now === null || gapMs > LONGEST_GAP_MS ? 0 : silentMs + gapMs
    if (silentMs >= neededMs) return 'silent'
  }
  return 'unknown'
}
