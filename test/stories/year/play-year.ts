import { onTestFailed } from 'vitest'
import { tellYear, YearPlayer } from './player.ts'
import type { After, Year } from './step.ts'

const player = new YearPlayer()

/** Returns the world at the start, and after each step. A failure prints them. */
export async function playYear(year: Year): Promise<After[]> {
  const all = await player.play(year)
  onTestFailed(() => console.error(tellYear(year, all)))
  return all
}
