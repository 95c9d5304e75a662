// Compares two versions story by story, because equal sums can hide a regression.

import { todaysName } from '../../src/client/report/older-history.ts'
import type { End } from './story.ts'
import { headOf } from './tell.ts'

/** What all rollouts of one story have come to. */
export interface Outcome {
  /** Its wrong ends and harms, without their causes. */
  readonly figures: readonly string[]
  /** The type of each end, and the head of each failure. */
  readonly ends: readonly { readonly type: string; readonly why: string }[]
  /** The rollouts that have stopped although no bad change had met a pod. */
  readonly goodStops: number
  /** The machines that a bad change has reached. */
  readonly machines: number
  /** The longest time for which one app was down. */
  readonly downSeconds: number
  readonly seconds: number
}

/** Another order of the same steps causes smaller differences. */
export const NOISE_SECONDS = 120

export function outcomeOf(ends: readonly End[], figures: readonly string[]): Outcome {
  return {
    figures: [...new Set(figures.filter((name) => !name.includes(':')))],
    ends: ends.map(({ type, said }) => ({ type, why: isStop(type) ? headOf(said) : '' })),
    goodStops: ends.filter(({ type, hasMetPod }) => !hasMetPod && isStop(type)).length,
    machines: Math.max(0, ...ends.map(({ hasMetPod, changed }) => (hasMetPod ? changed.length : 0))),
    downSeconds: Math.round(Math.max(0, ...ends.flatMap(({ downSeconds }) => Object.values(downSeconds)))),
    seconds: ends.reduce((sum, { seconds }) => sum + seconds, 0),
  }
}

/** Returns each way in which the story is worse `now`. A story can be both worse and better. */
export function setbacks(old: Outcome, now: Outcome): string[] {
  const spreads = old.machines > 0 && now.machines > old.machines
  const newStop = now.ends.find(({ type }, at) => at > 0 && isStop(type) && old.ends[at]?.type === 'done')
  return [
    ...now.figures.filter((name) => !old.figures.includes(name)),
    now.goodStops > old.goodStops && 'a further stop of a good change',
    newStop !== undefined && `a later rollout stops: ${newStop.why}`,
    spreads && `the bad change reaches ${now.machines} machines instead of ${old.machines}`,
    now.downSeconds > old.downSeconds + NOISE_SECONDS &&
      `an app is down for ${now.downSeconds} s instead of ${old.downSeconds} s`,
  ].filter((line) => line !== false)
}

export function isSlower(old: Outcome, now: Outcome): boolean {
  return now.seconds > old.seconds + NOISE_SECONDS
}

/** Returns the first line in which two timelines differ, apart from the names of activities. */
export function firstDifference(then: readonly string[], now: readonly string[]): string | undefined {
  const old = then.map((line) => line.replace(/\b\w+(?=:| is retried)/, todaysName))
  const at = (old.length > now.length ? old : now).findIndex((_, index) => old[index] !== now[index])
  const say = (line = 'the end'): string => `"${line.trim().replaceAll(/\s+/g, ' ')}"`
  return at < 0 ? undefined : `${say(now[at])} instead of ${say(old[at])}`
}

function isStop(type: string): boolean {
  return !['done', 'cancelled'].includes(type)
}
