import type { RolloutRequest } from '../src/spec/schema.ts'
import { changedDefaults } from './changed-defaults.ts'

/** With `--tiny`, a benchmark only shows that it still works. Its figures then mean nothing. */
export function sized<T>({ full, tiny }: { readonly full: T; readonly tiny: T }): T {
  return process.argv.includes('--tiny') ? tiny : full
}

/** Returns the number of nodes. A number after the name of the benchmark replaces the full size. */
export function nodeCount({ full, tiny }: { readonly full: number; readonly tiny: number }): number {
  const count = sized({ full: Number(process.argv[2] ?? full), tiny })
  if (Number.isInteger(count) && count >= tiny) return count
  throw new Error(`${process.argv[2]} is not a valid number of nodes; use an integer of at least ${tiny}`)
}

/** Only `--tiny` shortens noderoll's waits. */
export function waitsOfSize(): Partial<RolloutRequest> {
  return changedDefaults(
    'noderoll',
    sized({ full: {}, tiny: { verify: { settle: 0 }, workloads: { timeout: '20s' } } }),
  )
}
