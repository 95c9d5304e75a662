/**
 * Returns a random boot duration in seconds for each node (log-normal distribution). The same seed always returns the
 * same durations.
 */
export function nodeSeconds(count: number, median: number, sigma: number, seed: number): number[] {
  const random = randomNumbers(seed)
  return Array.from({ length: count }, () => {
    // The Box–Muller method converts two uniformly distributed numbers into a normally distributed number.
    const normal = Math.sqrt(-2 * Math.log(1 - random())) * Math.cos(2 * Math.PI * random())
    return median * Math.exp(sigma * normal)
  })
}

/**
 * Returns the duration of a perfect rollout that restarts up to `slots` nodes at the same time. As soon as one node is
 * ready, the next node restarts.
 */
export function idealSeconds(times: readonly number[], slots: number): number {
  const busyUntil = Array.from({ length: slots }, () => 0)
  for (const time of times) {
    const next = busyUntil.indexOf(Math.min(...busyUntil))
    busyUntil[next] = (busyUntil[next] ?? 0) + time
  }
  return Math.max(...busyUntil)
}

/**
 * Returns the duration of a perfect replacement whose drains take turns. A node holds its slot until its spare is Ready
 * (`spareSeconds`), its turn has come, and its machine is deleted. The next turn begins when the evicted pod is Ready.
 */
export function idealSecondsInTurns(
  spareSeconds: readonly number[],
  slots: number,
  { podSeconds, deleteSeconds }: { readonly podSeconds: number; readonly deleteSeconds: number },
): number {
  const readyAt = spareSeconds.slice(0, slots)
  const later = spareSeconds.slice(slots)
  let [turnAt, end] = [0, 0]
  while (readyAt.length > 0) {
    const drainAt = Math.max(turnAt, readyAt.sort((a, b) => a - b).shift() ?? 0)
    const next = later.shift()
    if (next !== undefined) readyAt.push(drainAt + deleteSeconds + next)
    turnAt = drainAt + podSeconds
    end = drainAt + Math.max(podSeconds, deleteSeconds)
  }
  return end
}

/** Returns a random number generator with a fixed seed. The algorithm is mulberry32. */
function randomNumbers(seed: number): () => number {
  let state = seed
  return () => {
    state = (state + 0x6d2b79f5) | 0
    let value = Math.imul(state ^ (state >>> 15), 1 | state)
    value = (value + Math.imul(value ^ (value >>> 7), 61 | value)) ^ value
    return ((value ^ (value >>> 14)) >>> 0) / 2 ** 32
  }
}
