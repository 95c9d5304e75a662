/** Shares the cases among several players, and returns the results in the order of the cases. */
export async function inThreads<Player extends { close(): Promise<void> }, Result>(
  numbers: readonly number[],
  threads: number,
  open: () => Player,
  play: (player: Player, number: number) => Promise<Result>,
): Promise<Result[]> {
  const [results, left]: [Result[], IterableIterator<[number, number]>] = [[], numbers.entries()]
  const playSome = async (): Promise<void> => {
    const player = open()
    for (const [at, number] of left) results[at] = await play(player, number)
    await player.close()
  }
  await Promise.all(Array.from({ length: threads }, playSome))
  return results
}

/** Returns the numbers from 1 to `count`. */
export function upTo(count: number): number[] {
  return Array.from({ length: count }, (_, at) => at + 1)
}
