import { expect, it } from 'vitest'
import { lostWrites, outagesInSeconds, type Write } from './writes.ts'

/** Each character is a quarter of a second: `+` an acknowledged write, `x` a failed one, and `.` no answer yet. */
function writesOf(story: string): Write[] {
  return [...story.matchAll(/[+x]/g)].map((match, number) => ({
    number,
    endedAtSeconds: match.index / 4,
    isAcknowledged: match[0] === '+',
  }))
}

it.each([
  ['a failed write is missing', [0, 2], []],
  ['a failed write is stored', [0, 1, 2], []],
  ['a failed write is stored, and an acknowledged one is not', [0, 1], [2]],
  ['the store is empty', [], [0, 2]],
])('finds the lost writes if %s', (_, stored, lost) => {
  expect(lostWrites(writesOf('+x+'), stored)).toEqual(lost)
})

it.each([
  ['++...+', []],
  ['+....++', [1.25]],
  ['+x++x..x.+', [0.5, 1.5]],
])('measures the outages of %s', (story, seconds) => {
  expect(outagesInSeconds(writesOf(story))).toEqual(seconds)
})

it.each(['', 'x+', '+x'])('refuses to measure "%s", whose outage has no start or no end', (story) => {
  expect(() => outagesInSeconds(writesOf(story))).toThrow()
})
