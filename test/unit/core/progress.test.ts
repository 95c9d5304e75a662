import { describe, expect, it } from 'vitest'
import { sayBatch } from '../../../src/core/model/batch.ts'
import { expectedEnd, type NodeProgress, type Progress } from '../../../src/core/model/progress.ts'
import { progressMarkdown } from '../../../src/core/monitoring/progress-markdown.ts'
import { bounded, MOST_NAMES, sayNames } from '../../../src/core/text/lists.ts'
import { aBatch, anEtcd, aWorker } from '../../support/builders.ts'

const QUIET: Progress = {
  cluster: 'prod',
  phase: 'rolling',
  paused: false,
  cancelRequested: 'no',
  toGo: 0,
  batch: null,
  nodes: [],
  pools: [],
  done: { count: 0, names: [] },
  skipped: [],
  notes: [],
  waitsFor: [],
  startedAt: '2026-01-02T03:00:00Z',
  expectedEnd: null,
  lastError: null,
}

function doing(node: string, overrides: Partial<NodeProgress> = {}): NodeProgress {
  return { node, pool: 'worker', step: 'drain', since: '2026-01-02T03:04:05Z', waitsFor: [], ...overrides }
}

/**
 * noderoll writes this character at the end of each table cell, because the Temporal Web UI shows no space between
 * columns.
 */
const NO_BREAK_SPACE = '\u00a0'

function linesOf(overrides: Partial<Progress>): string[] {
  return progressMarkdown({ ...QUIET, ...overrides }).split('\n')
}

describe('the progress page in Markdown', () => {
  it('names the lost pods of a "done" in its first line', () => {
    const lostPods = [{ workload: 'Deployment shop/web', lost: 1, ready: 3, wanted: 4 }]

    expect(linesOf({ phase: 'ended', outcome: 'done', lostPods })[0]).toContain(
      'but Deployment shop/web has lost 1 pod',
    )
  })

  it('CKS-12 shows what the rollout waits for, then nodes, pools, skipped nodes and notes', () => {
    const text = progressMarkdown({
      ...QUIET,
      phase: 'rolling',
      batch: { number: 3, pool: 'worker', recovery: false },
      nodes: [doing('w-1', { step: 'drained' }), doing('w-2', { waitsFor: ['pod shop/web', 'budget shop/web'] })],
      pools: [{ pool: 'worker', type: 'worker', machines: 5, outOfDate: 2, unavailable: 1 }],
      done: { count: 4, names: ['w-3'] },
      skipped: [{ name: 'cp-1', pool: 'control', why: 'the only one of its type' }],
      notes: ['pool worker: maxUnavailable 9 becomes 4 of 5 workers'],
      waitsFor: ['node w-9 is not ready'],
      lastError: 'drain of w-1',
    })

    expect(text).toBe(
      [
        '**prod**: rolling worker, 2 nodes in progress, 4 done, 2 out of date',
        '',
        'drain of w-1',
        '',
        '- waits for: node w-9 is not ready',
        '',
        '| node_ | step_ | since (UTC)_ | waits for |',
        '| --- | --- | --- | --- |',
        '| w-2_ | drain_ | 02_Jan_03:04_ | pod shop/web; budget shop/web |',
        '| w-1_ | drained_ | 02_Jan_03:04_ |  |',
        '',
        '- pool worker: 2 of 5 machines out of date, 1 unavailable',
        '- skipped cp-1: the only one of its type',
        '- note: pool worker: maxUnavailable 9 becomes 4 of 5 workers',
      ]
        .join('\n')
        .replaceAll('_', NO_BREAK_SPACE),
    )
  })

  it.each<[string, Partial<Progress>, string]>([
    ['the phase', { phase: 'waiting' }, '**prod**: waiting, 0 done'],
    [
      'the number of remaining nodes',
      {
        toGo: 3,
        done: { count: 1, names: ['w-1'] },
        pools: [
          { pool: 'a', type: 'worker', machines: 5, outOfDate: 2, unavailable: 0 },
          { pool: 'b', type: 'worker', machines: 5, outOfDate: 1, unavailable: 0 },
        ],
      },
      '**prod**: rolling, 1 done, 3 to go',
    ],
    [
      'a recovery',
      { batch: { number: 1, pool: 'worker', recovery: true } },
      '**prod**: rolling worker (recovery), 0 done',
    ],
    ['a pause', { phase: 'paused', paused: true }, '**prod**: paused, 0 done'],
    ['a requested pause', { paused: true }, '**prod**: rolling, 0 done, pause requested'],
    ['a requested immediate cancel', { cancelRequested: 'now' }, '**prod**: rolling, 0 done, cancel requested'],
    [
      'a requested cancel between batches',
      { cancelRequested: 'betweenBatches' },
      '**prod**: rolling, 0 done, cancel requested',
    ],
    [
      'the end after a cancel',
      { phase: 'ended', cancelRequested: 'betweenBatches' },
      '**prod**: ended, 0 done, cancel requested',
    ],
  ])('CKS-20 shows on its first line %s', (_, overrides, expected) => {
    expect(linesOf(overrides)[0]).toBe(expected)
  })

  it('shows three reasons for each node, because the Web UI sends the page in a URL', () => {
    const waitsFor = ['pod a', 'pod b', 'pod c', 'pod d', 'pod e']

    expect(linesOf({ nodes: [doing('w-1', { waitsFor })] }).join()).toContain('| pod a; pod b; pod c; 2 more |')
  })

  it('stays below 64 kB in a URL if all 50 nodes of a batch wait', () => {
    const name = 'aks-nodepool1-12345678-vmss000'
    const why = `budget a-namespace/a-budget needs 2 healthy, has 2; holds 1 pod: a-namespace/a-deployment-with-a-name-5d8f7c9b6d-x2x4z`
    const nodes = Array.from({ length: 50 }, (_, index) =>
      doing(`${name}${index}`, { waitsFor: Array.from({ length: 10 }, () => `${why}${index}`) }),
    )

    const sent = encodeURIComponent(linesOf({ nodes }).join('\n'))

    expect(sent.length).toBeGreaterThan(8_000)
    expect(sent.length).toBeLessThan(64 * 1024)
  })

  it('shows the steps of a node in plain words', () => {
    expect(linesOf({ nodes: [doing('w-1', { step: 'putBack' })] }).join()).toContain('restored')
  })

  it('has no empty table of nodes between batches', () => {
    expect(linesOf({}).filter((line) => line.includes('| node'))).toEqual([])
  })

  it('escapes pipes and line breaks in text from outside noderoll', () => {
    const nasty = 'a | b\nc'
    const lines = linesOf({
      nodes: [doing('w|1', { waitsFor: [nasty] })],
      pools: [{ pool: 'x|y', type: 'worker', machines: 1, outOfDate: 0, unavailable: 0 }],
      skipped: [{ name: 'w-2', pool: 'worker', why: nasty }],
      notes: [nasty],
      waitsFor: [nasty],
      lastError: nasty,
    })

    const kept = 'a \\| b c'
    const row = `| w\\|1_ | drain_ | 02_Jan_03:04_ | ${kept} |`
    expect(lines).toContain(row.replaceAll('_', NO_BREAK_SPACE))
    expect(lines).toContain('- pool x\\|y: 0 of 1 machines out of date')
    expect(lines).toContain(`- skipped w-2: ${kept}`)
    expect(lines).toContain(`- note: ${kept}`)
    expect(lines).toContain(`- waits for: ${kept}`)
    expect(lines[2]).toBe(kept)
  })

  it('shows at most 100 nodes, with waiting nodes first', () => {
    const nodes = Array.from({ length: 150 }, (_, index) => doing(`w-${index}`))
    const waiting = doing('w-149', { waitsFor: ['a budget'] })

    const rows = linesOf({ nodes: [...nodes.slice(0, 149), waiting] }).filter((line) => line.startsWith('| w-'))

    expect(rows.length).toBe(100)
    expect(rows[0]).toContain('a budget')
  })
})

describe('a list of node names', () => {
  it.each([
    ['none', 0, 0],
    ['exactly the limit', MOST_NAMES, 100],
    ['one more than the limit', MOST_NAMES + 1, 100],
  ])('contains at most 100 names in a payload: %s', (_, count, expected) => {
    const names = Array.from({ length: count }, (_, index) => `w-${index}`)

    expect(bounded(names)).toEqual(names.slice(0, expected))
  })

  it.each([
    ['no names', [], ''],
    ['exactly the limit', ['a', 'b', 'c', 'd', 'e'], 'a, b, c, d, e'],
    ['more than the limit', ['a', 'b', 'c', 'd', 'e', 'f', 'g'], 'a, b, c, d, e and 2 more'],
  ])('shows at most five names in a sentence: %s', (_, names, expected) => {
    expect(sayNames(names)).toBe(expected)
  })

  it('uses the Node name, or the machine name if there is no Node', () => {
    expect(sayBatch(aBatch([aWorker('w-1', { machine: { name: 'vm-1' } }), anEtcd('e-1')]))).toBe('w-1, e-1')
  })
})

describe('the expected end of a rollout', () => {
  const at = (time: string) => Date.parse(`2026-01-02T${time}Z`)

  it.each<[string, number, number, string | null]>([
    ['unknown before the first node has finished', 0, 9, null],
    ['from the average time of a node', 2, 3, '2026-01-02T03:25:00.000Z'],
    ['now, if no node is left', 2, 0, '2026-01-02T03:10:00.000Z'],
  ])('CKS-06 is estimated from the finished nodes: %s', (_, done, left, expected) => {
    expect(expectedEnd(at('03:00:00'), at('03:10:00'), done, left)).toBe(expected)
  })
})
