import { onTestFailed } from 'vitest'
import { tellYear, YearPlayer } from './player.js'
import type { After, Year } from './step.js'

const player = new YearPlayer()

/** Returns the world at the start, and after each step. A failure prints them. */
export async function playYear(year: Year): Promise<After[]> {
  const all = await player.play(year)
  onTestFailed(() => console.error(tellYear(year, all)))
  return all
}
