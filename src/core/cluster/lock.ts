import { sayMoment } from '../model/hold.ts'
import { isSameRollout } from '../model/holder.ts'

/** Who runs a `noderoll run`, where, and for what. */
export interface LockOwner {
  readonly user: string
  readonly computer: string
  /** The change in one line. */
  readonly change: string
}

/** What `noderoll run` writes into the Lease while it holds it. Shared workers write none. */
export interface SignOfLife extends LockOwner {
  /** By the holder's clock, so it is only for display. */
  readonly at: string
  /** Makes each sign differ from the last one, even if that clock stands still. */
  readonly count: number
  /** The holder counts as silent if it gives no further sign for this long. */
  readonly silentAfterSeconds: number
}

/** A `noderoll run` has taken the Lease from the silent holder `from`. */
export interface Takeover extends LockOwner {
  readonly from: string
  readonly at: string
}

export interface Lock {
  readonly holder: string | null
  readonly signOfLife?: SignOfLife | undefined
  /** The latest first. They outlast the holder. A write without this field keeps the stored ones. */
  readonly takeovers?: readonly Takeover[] | undefined
}

export const RENEW_SECONDS = 5
const SILENT_AFTER_SECONDS = 60
const MOST_TAKEOVERS = 20

export function nextSign(owner: LockOwner, at: string, last?: SignOfLife): SignOfLife {
  return { ...owner, at, count: (last?.count ?? 0) + 1, silentAfterSeconds: SILENT_AFTER_SECONDS }
}

/** True if the same holder has given no further sign. A holder that never gives signs is never silent. */
export function isSilentSince(earlier: Lock | null | undefined, now: Lock): boolean {
  const [first, last] = [earlier?.signOfLife, now.signOfLife]
  if (first === undefined || last === undefined) return false
  return earlier?.holder === now.holder && first.count === last.count && first.at === last.at
}

export function withTakeover({ holder, takeovers = [] }: Lock, owner: LockOwner, at: string): Takeover[] {
  return [{ ...owner, from: holder ?? '', at }, ...takeovers].slice(0, MOST_TAKEOVERS)
}

export function takeoverFrom(holder: string, { takeovers }: Lock): Takeover | undefined {
  return takeovers?.find(({ from }) => isSameRollout(from, holder))
}

export function sayOwner({ user, computer, change }: LockOwner): string {
  return `${user} on ${computer}${change === '' ? '' : ` (${change})`}`
}

export function sayTakeover(takeover: Takeover): string {
  return `${sayOwner(takeover)} took over at ${sayMoment(Date.parse(takeover.at))}`
}

export function sayLastSign({ at }: SignOfLife, nowMs: number): string {
  const seconds = Math.round((nowMs - Date.parse(at)) / 1000)
  const moment = sayMoment(Date.parse(at))
  if (seconds < -RENEW_SECONDS) return `${moment} (in the future, so one clock is wrong)`
  if (seconds < 120) return `${moment} (${Math.max(0, seconds)} s ago)`
  return seconds < 7200
    ? `${moment} (${Math.floor(seconds / 60)} min ago)`
    : `${moment} (${Math.floor(seconds / 3600)} h ago)`
}

/** Safe advice with any clock, because the option first watches the Lease. */
export const TAKE_OVER_SILENT =
  'If that rollout was killed, use noderoll run with its options and --take-over-silent. This never takes the lock of a live rollout'
