// Virtual time and seeded chance for one thread.

import { AsyncLocalStorage } from 'node:async_hooks'
import { diceOf } from '../dice.ts'

/** Whose code runs: a scope of the workflow, or the attempt of an activity. The world has no owner. */
export interface Owner {
  /** The timers of a lost worker never fire. */
  readonly isLost?: boolean
  /** Set for an activity. */
  readonly beganMs?: number
}

interface Timer {
  readonly act: () => void
  readonly owner: Owner | undefined
  readonly everyMs: number
  atMs: number
  unref(): Timer
}

const EPOCH_MS = Date.UTC(2027, 0, 4)
const MOST_TIMERS = 1_000_000
/** The controllers of the simulation react after this time. */
const IMMEDIATE_MS = 20
/** The only interval is the heartbeat of a step, which may be this much slower. */
const SLOWER_HEARTBEATS = 5

export const owners = new AsyncLocalStorage<Owner | undefined>()

let nowMs = 0
let changedAtMs = 0
let isExact = false
/** The next one is the last. */
let timers: Timer[] = []

export function resetClock(hasExactPolls: boolean): void {
  nowMs = 0
  changedAtMs = 0
  timers = []
  isExact = hasExactPolls
  Math.random = diceOf(1).next
}

export function seconds(): number {
  return nowMs / 1000
}

export function noteChange(): void {
  changedAtMs = nowMs
}

export function asWorld<T>(act: () => T): T {
  return owners.run(undefined, act)
}

export function later(act: () => void, ms: number, everyMs = 0): Timer {
  const timer: Timer = { act, everyMs, atMs: 0, owner: owners.getStore(), unref: () => timer }
  return add(timer, ms)
}

export function cancel(timer: unknown): void {
  const at = timers.lastIndexOf(timer as Timer)
  if (at >= 0) timers.splice(at, 1)
}

export function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => later(resolve, ms))
}

/** Fires one timer after the other. `wake` runs whenever all code waits, and returns true if it has woken some. */
export async function runUntil<T>(story: Promise<T>, wake: () => boolean, mostTimers = MOST_TIMERS): Promise<T> {
  let hasEnded = false
  const end = (): void => {
    hasEnded = true
  }
  story.then(end, end)
  for (let left = mostTimers; ; left--) {
    do await new Promise(process.nextTick)
    while (wake())
    if (hasEnded) return story
    const timer = timers.pop()
    if (timer === undefined || left === 0) throw new Error(`the story has not ended after ${seconds()} s`)
    nowMs = timer.atMs
    if (timer.owner?.isLost) continue
    if (timer.everyMs > 0) add(timer, timer.everyMs)
    owners.run(timer.owner, timer.act)
  }
}

function add(timer: Timer, ms: number): Timer {
  timer.atMs = nowMs + Math.max(1, Math.ceil(ms || 0))
  timers.splice(timers.findLastIndex(({ atMs }) => atMs > timer.atMs) + 1, 0, timer)
  return timer
}

/** Idle polls cost most of the CPU time. So those of a step get rarer with its age. A watch still wakes it at once. */
function stretched(ms: number): number {
  const ageMs = nowMs - (owners.getStore()?.beganMs ?? nowMs)
  const isIdlePoll = ms >= 200 && ms <= 5_001 && nowMs - changedAtMs >= 200
  if (isExact || !isIdlePoll || ageMs <= 3_000) return ms
  return Math.max(ms, ageMs > 180_000 ? 30_000 : 5_000)
}

class VirtualDate extends Date {
  constructor(value: number | string = EPOCH_MS + nowMs) {
    super(value)
  }

  static override now(): number {
    return EPOCH_MS + nowMs
  }
}

Object.assign(globalThis, {
  setTimeout: (act: () => void, ms: number) => later(act, stretched(ms)),
  setInterval: (act: () => void, ms: number) => later(act, ms, isExact ? ms : SLOWER_HEARTBEATS * ms),
  setImmediate: (act: () => void) => later(act, IMMEDIATE_MS),
  clearTimeout: cancel,
  clearInterval: cancel,
  performance: { now: () => nowMs },
  Date: VirtualDate,
})
