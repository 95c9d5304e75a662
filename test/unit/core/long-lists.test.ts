import { describe, expect, it } from 'vitest'
import { skippedIn } from '../../../src/core/model/progress.ts'
import { sayNames, sayReasons } from '../../../src/core/text/lists.ts'

/** Returns `count` reasons: `w-1 is not ready`, `w-2 is not ready`, … */
function reasons(count: number): string[] {
  return Array.from({ length: count }, (_, index) => `w-${index + 1} is not ready`)
}

describe('long lists in messages', () => {
  it.each<[number, number | undefined, string]>([
    [0, undefined, ''],
    [1, undefined, 'w-1 is not ready'],
    [3, 3, 'w-1 is not ready; w-2 is not ready; w-3 is not ready'],
    [4, 3, 'w-1 is not ready; w-2 is not ready; w-3 is not ready; 1 more'],
    [4_900, 2, 'w-1 is not ready; w-2 is not ready; 4,898 more'],
    [10, undefined, reasons(10).join('; ')],
    [11, undefined, `${reasons(10).join('; ')}; 1 more`],
  ])('CKS-12 show the first of %i reasons (limit: %s) and the number of the others', (count, most, said) => {
    expect(sayReasons(reasons(count), most)).toBe(said)
  })

  it.each<[readonly string[], number, number | undefined, string]>([
    [['a', 'b'], 5, undefined, 'a, b'],
    [['a', 'b', 'c'], 2, undefined, 'a, b, c'],
    // A caller may pass only the first names and the total number: here 2 of 40 names.
    [['a', 'b'], 5, 40, 'a, b and 38 more'],
    [['a', 'b', 'c'], 2, 40, 'a, b and 38 more'],
    [['a', 'b'], 2, 2, 'a, b'],
    [['a', 'b', 'c', 'd', 'e'], 5, 6, 'a, b, c, d, e and 1 more'],
  ])('CKS-25 show the first names and the number of the others: %j (limit %i, total %s)', (names, most, of, said) => {
    expect(sayNames(names, most, of)).toBe(said)
  })

  it.each([
    ['the length of the list, if no total is given', undefined, 1],
    ['the given total, if the list is shorter', 250, 250],
  ])('CKS-25 have the correct number of skipped nodes: %s', (_, skippedCount, count) => {
    const skipped = [{ name: 'w-1', pool: 'worker', why: 'its marks cannot be read' }]
    const view = {
      counts: [],
      skipped,
      notes: [],
      quarantined: [],
      ...(skippedCount === undefined ? {} : { skippedCount }),
    }

    expect(skippedIn(view)).toBe(count)
  })
})
