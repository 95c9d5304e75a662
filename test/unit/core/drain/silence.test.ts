import { expect, it } from 'vitest'
import { silentSeconds } from '../../../../src/core/drain/filters.ts'

const SINCE = '2026-01-01T00:00:00Z'
const NOW_MS = Date.parse('2026-01-01T00:05:00Z')

it.each<[string, Parameters<typeof silentSeconds>[0], number]>([
  ['has been silent for five minutes', { ready: 'unknown', unknownSince: SINCE }, 300],
  ['reports that the node is ready', { ready: 'ready', unknownSince: SINCE }, 0],
  ['reports that the node is not ready', { ready: 'notReady' }, 0],
  ['has been silent since an unknown time', { ready: 'unknown' }, 0],
  ['has been silent since an unreadable time', { ready: 'unknown', unknownSince: 'yesterday' }, 0],
  ['has been silent since a time in the future', { ready: 'unknown', unknownSince: '2026-01-01T00:06:00Z' }, 0],
])('B02 calculates how long a kubelet has been silent: a kubelet that %s', (_, node, seconds) => {
  expect(silentSeconds(node, NOW_MS)).toBe(seconds)
})
