import { expect, it } from 'vitest'
import { liveText } from '../../../src/cli/output/live-text.ts'
import type { NodeProgress, Progress } from '../../../src/core/model/progress.ts'

const NOW = '2027-01-01T19:20:35.000Z'
const CAUSE = 'pod shop/web-1 is protected by budget shop/web (needs 2 healthy, has 2)'
const long = (name: string, words = 25) => `pod ${name} ${'waits '.repeat(words)}`
const many = (name: string) => Array.from({ length: 9 }, (_, at) => long(`${name}-${at}`))
const node = (name: string, waitsFor: string[], step: NodeProgress['step'] = 'drain') => ({
  node: name,
  pool: 'worker',
  step,
  since: NOW,
  waitsFor,
})
const WAITING = node('w-3', [CAUSE, ...many('own')])

it.each<[string, Partial<Progress>]>([
  ['many waits', {}],
  ['one very long wait', { nodes: [node('w-3', [`${CAUSE}: ${long('a', 400)}`])] }],
  ['waits that other nodes share', { nodes: [WAITING, { ...WAITING, node: 'w-4' }] }],
  ['failed nodes', { nodes: [...Array.from({ length: 20 }, (_, at) => node(`x-${at}`, [], 'failed')), WAITING] }],
  ['a long note', { notes: [long('note', 400)] }],
  ['waits of the whole rollout', { waitsFor: many('all') }],
])('shows a waiting node with its first cause at 80 by 24, beside %s', (_, more) => {
  const progress: Progress = {
    cluster: 'home',
    phase: 'rolling',
    paused: false,
    cancelRequested: 'no',
    toGo: 0,
    batch: { number: 2, pool: 'worker', recovery: false },
    nodes: [WAITING],
    pools: [{ pool: 'worker', type: 'worker', machines: 4, outOfDate: 3, unavailable: 0 }],
    done: { count: 1, names: ['w-2'] },
    skipped: [],
    notes: [],
    waitsFor: [],
    startedAt: NOW,
    expectedEnd: null,
    lastError: null,
    ...more,
  }
  const screen = liveText(progress, { columns: 80, rows: 24, unicode: false, now: NOW })

  expect(screen).toMatch(/w-3 +drain/)
  expect(screen.replace(/\s+/g, ' ')).toContain(CAUSE)
  expect(screen.split('\n').length).toBeLessThan(24)
})
