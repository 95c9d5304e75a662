// Sums the outages of two versions. An earlier stop also shortens an outage that outlasts its job.

/** By app, how long it was down in the first job of a story, and whether it ran again at its end. */
export type Downtimes = Readonly<Record<string, { readonly seconds: number; readonly isOver: boolean }>>

export function downtimesOf(downSeconds: Readonly<Record<string, number>>, isUp: (app: string) => boolean): Downtimes {
  return Object.fromEntries(Object.entries(downSeconds).map(([app, seconds]) => [app, { seconds, isOver: isUp(app) }]))
}

/** `ended` has only the apps that run again with both versions. */
export function outageSeconds(pairs: readonly (readonly [then: Downtimes, now: Downtimes])[]): Record<string, number> {
  const sums = { all_then: 0, all_now: 0, ended_then: 0, ended_now: 0 }
  for (const [then, now] of pairs)
    for (const app of new Set([...Object.keys(then), ...Object.keys(now)])) {
      const [before, after] = [then[app]?.seconds ?? 0, now[app]?.seconds ?? 0]
      const hasEnded = then[app]?.isOver !== false && now[app]?.isOver !== false
      sums.all_then += before
      sums.all_now += after
      sums.ended_then += hasEnded ? before : 0
      sums.ended_now += hasEnded ? after : 0
    }
  return sums
}
