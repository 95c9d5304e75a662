import { expect, it } from 'vitest'
import { podStatus } from '../../../src/providers/kubernetes/pods/pod-status.ts'

const at = (second: number) => new Date(second * 1000).toISOString()
const ended = (reason: string) => ({ terminated: { reason, startedAt: at(10), finishedAt: at(13) } })
const RUNS = { running: { startedAt: at(15) } }
const crash = (count: number, upSeconds: number) => ({ count, ranSeconds: 3, beganSeconds: 10, upSeconds })

it.each<[string, object, number | null, object]>([
  ['is starting', { state: RUNS }, 14, {}],
  ['fails its probe after it was Ready', { state: RUNS }, 18, { hasFailed: true }],
  ['lacks its image', { state: { waiting: { reason: 'ErrImagePull' } } }, 14, { hasFailed: true }],
  ['has just crashed', { state: ended('Error') }, 13, { hasFailed: true, crash: crash(1, 0) }],
  ['has restarted once', { state: RUNS, lastState: ended('OOMKilled'), restartCount: 1 }, null, { crash: crash(1, 5) }],
  [
    'is in its first back-off',
    { state: { waiting: { reason: 'CrashLoopBackOff' } }, lastState: ended('Error'), restartCount: 1 },
    13,
    { hasFailed: true, crash: crash(2, 0) },
  ],
  ['has ended with its node', { state: ended('Unknown'), restartCount: 4 }, 13, {}],
  ['runs again after that boot', { state: RUNS, lastState: ended('Unknown'), restartCount: 5 }, null, {}],
])('reads a container that %s', (_, container, unreadyAt, expected) => {
  const conditions = [{ type: 'Ready', status: unreadyAt ? 'False' : 'True', lastTransitionTime: at(unreadyAt ?? 16) }]
  const initContainerStatuses = [{ state: ended('Completed'), restartCount: 3 }]

  const found = podStatus({ conditions, initContainerStatuses, containerStatuses: [container] }, 20_000)

  expect({ hasFailed: found.hasFailed, crash: found.crash }).toEqual(expected)
})
