export interface Dice {
  /** From 0 to below 1. */
  next(): number
  below(limit: number): number
  pick<const T>(...all: T[]): T
  /** Undefined instead of false keeps the field out of a printed story. */
  chance(share: number): true | undefined
}

/** Hashes a counter, so that neighboring seeds give unrelated numbers. */
export function diceOf(...seeds: number[]): Dice {
  let state = seeds.reduce((all, seed) => mix(all + seed), 1)
  const next = (): number => {
    state = (state + 0x9e3779b9) | 0
    return mix(state) / 2 ** 32
  }
  const below = (limit: number): number => Math.floor(next() * limit)
  return {
    next,
    below,
    pick: <T>(...all: T[]) => all[below(all.length)] as T,
    chance: (share) => next() < share || undefined,
  }
}

function mix(value: number): number {
  let mixed = value
  for (const factor of [0x85ebca6b, 0xc2b2ae35]) mixed = Math.imul(mixed ^ (mixed >>> 15), factor)
  return (mixed ^ (mixed >>> 16)) >>> 0
}
