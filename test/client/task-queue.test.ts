import { expect, it } from 'vitest'
import { isPolled } from '../../src/client/task-queue.ts'

const START = new Date('2026-01-02T03:00:00Z')
const before = (seconds: number) => new Date(START.getTime() - seconds * 1000)

it.each<[string, readonly Date[], boolean]>([
  ['no worker is listed', [], false],
  ['the only worker has not polled for 95 s', [before(95)], false],
  ['a worker polled 60 s ago', [before(60)], true],
  ['one of two workers has stopped polling', [before(200), before(1)], true],
  ['a worker polled after the rollout started', [before(-5)], true],
])('a rollout has a worker only if one polled in the last 90 s: %s', (_, polls, expected) => {
  expect(isPolled(polls, START)).toBe(expected)
})
