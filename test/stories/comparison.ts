// Compares two runs story by story, because equal sums can hide a regression.

import { createHash } from 'node:crypto'
import { storyOf } from './draw.js'
import type { End, Story } from './story.js'

/** What all rollouts of one story have come to. */
export interface Outcome {
  readonly hash: string
  /** Its wrong ends and harms, without their causes. */
  readonly figures: readonly string[]
  /** The rollouts that have stopped although no bad change had met a pod. */
  readonly goodStops: number
  /** The machines that a bad change has reached. */
  readonly machines: number
  /** The longest time for which one app was down. */
  readonly downSeconds: number
  readonly seconds: number
}

/** By the number of the story. */
export type Outcomes = Readonly<Record<string, Outcome>>

/** Another order of the same steps causes smaller differences. */
const NOISE_SECONDS = 120

export function outcomeOf(story: Story, ends: readonly End[], figures: readonly string[]): Outcome {
  return {
    hash: hashOf(story),
    figures: [...new Set(figures.filter((name) => !name.includes(':')))],
    goodStops: ends.filter(({ type, hasMetPod }) => !hasMetPod && !['done', 'cancelled'].includes(type)).length,
    machines: Math.max(0, ...ends.map(({ hasMetPod, changed }) => (hasMetPod ? changed.length : 0))),
    downSeconds: Math.round(Math.max(0, ...ends.flatMap(({ downSeconds }) => Object.values(downSeconds)))),
    seconds: ends.reduce((sum, { seconds }) => sum + seconds, 0),
  }
}

export function hasSameStories(saved: Outcomes, seed: number, count: number): boolean {
  for (let number = 1; number <= count; number++)
    if (saved[number]?.hash !== hashOf(storyOf(seed, number))) return false
  return true
}

/** A story can be both worse and better. */
export function compare(before: Outcomes, after: Outcomes): Record<'worse' | 'better' | 'slower' | 'faster', string[]> {
  const list = (differences: (old: Outcome, now: Outcome) => string[]): string[] =>
    Object.entries(after).flatMap(([number, now]) => {
      const found = differences(before[number] ?? now, now)
      return found.length === 0 ? [] : `story ${number}: ${found.join('; ')}`
    })
  return {
    worse: list(setbacks),
    better: list((old, now) => setbacks(now, old)),
    slower: list(delays),
    faster: list((old, now) => delays(now, old)),
  }
}

function setbacks(old: Outcome, now: Outcome): string[] {
  const spreads = old.machines > 0 && now.machines > old.machines
  return [
    ...now.figures.filter((name) => !old.figures.includes(name)),
    now.goodStops > old.goodStops && 'a further stop of a good change',
    spreads && `the bad change reaches ${now.machines} machines instead of ${old.machines}`,
    now.downSeconds > old.downSeconds + NOISE_SECONDS &&
      `an app is down for ${now.downSeconds} s instead of ${old.downSeconds} s`,
  ].filter((line) => line !== false)
}

function delays(old: Outcome, now: Outcome): string[] {
  return now.seconds > old.seconds + NOISE_SECONDS ? [`${now.seconds - old.seconds} s`] : []
}

function hashOf(story: Story): string {
  return createHash('sha256').update(JSON.stringify(story)).digest('hex').slice(0, 8)
}
