// A kubelet writes the times in a pod's status by its own clock, which can be wrong after a boot.
import { MIRROR } from '../../../core/model/pods.ts'
import type { WirePod } from './pod-record.ts'

/** Times have whole seconds, and a report needs a moment. A smaller difference is no wrong clock. */
const TOLERANCE_MS = 3_000

export interface Stamps {
  /** The last change of the condition Ready, by the node's clock. */
  readonly changedAtMs: number | null
  /** Negative if the pod claims to have started before its creation. Otherwise 0. */
  readonly earlyMs: number
}

export interface NodeClock extends Pick<Stamps, 'changedAtMs'> {
  /** How far it was ahead of the API server at that change. */
  readonly aheadMs: number
}

/** When noderoll has seen a pod, by the clock of the API server. */
export interface Sighting {
  readonly atMs: number
  /** True if a watch reports a change, which has thus just happened. */
  readonly isLive: boolean
}

export function stampsOf({ metadata, status }: WirePod): Stamps {
  const ready = status?.conditions?.find(({ type }) => type === 'Ready')
  const delayMs = Date.parse(status?.startTime ?? '') - Date.parse(metadata.creationTimestamp ?? '')
  // A static pod does run before its object exists.
  const isEarly = delayMs < 0 && !(MIRROR in (metadata.annotations ?? {}))
  return { changedAtMs: Date.parse(ready?.lastTransitionTime ?? '') || null, earlyMs: isEarly ? delayMs : 0 }
}

/** Measures again at each change, because the node may have corrected its clock. */
export function aheadMsOf({ changedAtMs, earlyMs }: Stamps, known: NodeClock | undefined, seen: Sighting): number {
  if (changedAtMs === null) return 0
  if (changedAtMs === known?.changedAtMs) return known.aheadMs
  const ifJustNow = changedAtMs - seen.atMs
  const guesses = seen.isLive ? [] : [known?.aheadMs || earlyMs, 0]
  // No change lies in the future.
  const aheadMs = guesses.find((guess) => guess >= ifJustNow - TOLERANCE_MS) ?? ifJustNow
  return Math.abs(aheadMs) <= TOLERANCE_MS ? 0 : aheadMs
}
