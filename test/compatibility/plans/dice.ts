import { createHash } from 'node:crypto'

/** Makes choices that depend only on the seed. No library is involved, because its update could change the choices. */
export class Dice {
  readonly #seed: string
  #count = 0

  constructor(seed: string) {
    this.#seed = seed
  }

  below(limit: number): number {
    return (
      createHash('sha256')
        .update(`${this.#seed}/${this.#count++}`)
        .digest()
        .readUInt32BE() % limit
    )
  }

  pick<T>(items: readonly T[]): T {
    return items[this.below(items.length)] as T
  }

  shuffle<T>(items: readonly T[]): T[] {
    const left = [...items]
    return items.flatMap(() => left.splice(this.below(left.length), 1))
  }
}
