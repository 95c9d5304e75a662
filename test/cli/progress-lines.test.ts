import { describe, expect, it } from 'vitest'
import { progressLines as logLines } from '../../src/cli/output/lines-view.ts'
import { liveText } from '../../src/cli/output/live-text.ts'
import { headline, progressText, shortTime } from '../../src/cli/output/progress-text.ts'
import type { NodeProgress, Progress } from '../../src/core/model/progress.ts'
import { progressMarkdown } from '../../src/core/monitoring/progress-markdown.ts'

const NOW = '2026-11-30T12:00:00.000Z'

const node = (name: string, changes: Partial<NodeProgress> = {}): NodeProgress => ({
  node: name,
  pool: 'worker',
  step: 'drain',
  since: '2026-11-30T11:59:30.000Z',
  waitsFor: [],
  ...changes,
})

const progress = (changes: Partial<Progress> = {}): Progress => ({
  cluster: 'prod',
  phase: 'rolling',
  paused: false,
  cancelRequested: 'no',
  toGo: 2,
  batch: { number: 1, pool: 'worker', recovery: false },
  nodes: [node('w-1')],
  pools: [{ pool: 'worker', type: 'worker', machines: 3, outOfDate: 3, unavailable: 0 }],
  done: { count: 0, names: [] },
  skipped: [],
  notes: [],
  waitsFor: [],
  startedAt: '2026-11-30T11:59:00.000Z',
  expectedEnd: null,
  lastError: null,
  ...changes,
})

const logOf = (name: string, step: NodeProgress['step'], at = '2026-11-30T11:59:30.000Z') => ({
  at: NOW,
  steps: [{ number: 1, node: name, step, at }],
})

const progressLines = (before: Progress | null, after: Progress, now: string): string[] =>
  logLines(before, after, now).map(({ at, text, command }) => `${shortTime(at)} ${text}${command ? ` ${command}` : ''}`)

describe('the lines that noderoll watch prints', () => {
  it('contain the complete progress at first', () => {
    expect(
      progressLines(null, progress({ log: logOf('w-1', 'drain'), notes: ['maxUnavailable is clamped to 2'] }), NOW),
    ).toEqual([
      '11:59:30Z w-1 drain',
      '12:00:00Z prod: rolling worker, 1 node in progress, 0 done, 2 to go',
      '12:00:00Z note: maxUnavailable is clamped to 2',
    ])
  })

  it.each<[string, Partial<Progress>, string[]]>([
    ['nothing if nothing has changed', {}, []],
    ['nothing if only the expected end has changed', { expectedEnd: '2026-11-30T12:30:00.000Z' }, []],
    [
      'the new step of a node, with its start time',
      { log: logOf('w-1', 'stop', '2026-11-30T11:59:50.000Z') },
      ['11:59:50Z w-1 stop'],
    ],
    [
      'the reason why a node waits',
      { nodes: [node('w-1', { waitsFor: ['budget shop/web needs 2 healthy, has 2'] })] },
      ['12:00:00Z w-1 waits for: budget shop/web needs 2 healthy, has 2'],
    ],
    [
      'the reason why the whole rollout waits',
      { waitsFor: ['w-9 is not ready'] },
      ['12:00:00Z waits for: w-9 is not ready'],
    ],
    [
      'a reason that already says who waits',
      { nodes: [node('w-1', { waitsFor: ['a budget', 'node w-2 is cordoned; wait for its end'] })] },
      ['12:00:00Z w-1 waits for: a budget', '12:00:00Z w-1 waits for: node w-2 is cordoned; wait for its end'],
    ],
    [
      'a hold, and the command that ends it',
      {
        hold: { kind: 'pause', reason: 'it is paused', since: NOW, until: null, command: 'noderoll resume prod' },
        waitsFor: ['it is paused; continue it with: noderoll resume prod'],
      },
      ['12:00:00Z it is paused', '12:00:00Z To continue, run: noderoll resume prod'],
    ],
    [
      'the nodes that a limit leaves out of date',
      {
        pools: [{ pool: 'worker', type: 'worker', machines: 3, outOfDate: 2, unselected: 2, unavailable: 0 }],
        toGo: 0,
      },
      ['12:00:00Z prod: rolling worker, 1 node in progress, 0 done, 0 to go, 2 left out'],
    ],
    [
      'a cancel request, and the start of a recovery',
      { cancelRequested: 'betweenBatches', batch: { number: 2, pool: 'worker', recovery: true } },
      ['12:00:00Z prod: rolling worker (recovery), 1 node in progress, 0 done, 3 out of date, cancel requested'],
    ],
    [
      'a skipped node',
      { skipped: [{ name: 'w-3', pool: 'worker', why: 'its disk cannot grow' }] },
      ['12:00:00Z skipped w-3: its disk cannot grow'],
    ],
    [
      'no second headline if only the number of nodes in progress has changed',
      { nodes: [node('w-1'), node('w-2')], log: logOf('w-2', 'drain') },
      ['11:59:30Z w-2 drain'],
    ],
    [
      'the last node before the end',
      { phase: 'ended', log: logOf('w-1', 'done') },
      ['11:59:30Z w-1 done', expect.stringContaining('prod: ended')],
    ],
    ['a restored node', { log: logOf('w-1', 'putBack') }, ['11:59:30Z w-1 restored']],
    ['the last error', { lastError: 'drain of w-1 failed' }, ['12:00:00Z last error: drain of w-1 failed']],
  ])('report only what is new: %s', (_, changes, expected) => {
    expect(progressLines(progress(), progress(changes), NOW)).toEqual(expected)
  })

  it('repeat the reason for a wait if the next step of the node waits for the same reason', () => {
    const waitsFor = ['the API server']
    const before = progress({ nodes: [node('w-1', { waitsFor })] })
    const after = progress({ nodes: [node('w-1', { step: 'verify', waitsFor })], log: logOf('w-1', 'verify') })

    expect(progressLines(before, after, NOW)).toEqual([
      '11:59:30Z w-1 verify',
      '12:00:00Z w-1 waits for: the API server',
    ])
  })
})

describe('progress as text', () => {
  it('consists of a headline, a table of nodes and a table of pools', () => {
    const text = progressText(
      progress({ toGo: 1, nodes: [node('w-1'), node('worker-with-a-long-name', { waitsFor: ['this', 'that'] })] }),
    )

    expect(text.split('\n')).toEqual([
      'prod: rolling worker, 2 nodes in progress, 0 done, 1 to go',
      '',
      'NODE                     POOL    STEP   SINCE      WAITS FOR',
      'w-1                      worker  drain  11:59:30Z',
      'worker-with-a-long-name  worker  drain  11:59:30Z  this',
      '                                                   that',
      '',
      'POOL    TYPE    MACHINES  OUT OF DATE  UNAVAILABLE',
      'worker  worker  3         3            0',
    ])
  })

  it('does not mention a pause or an expected end if the rollout has ended', () => {
    const ended = progress({ phase: 'ended', paused: true, expectedEnd: '2026-11-30T12:30:00.000Z' })

    expect(headline(ended)).toBe('ended, 0 done, 3 out of date')
  })

  it('shows the expected end, and that a pause was requested', () => {
    const going = progress({ paused: true, expectedEnd: '2026-11-30T12:30:00.000Z' })

    expect(headline(going)).toBe(
      'rolling worker, 1 node in progress, 0 done, 2 to go, pause requested, expected end 12:30:00Z',
    )
  })
})

describe.each<[string, (shown: Progress) => string]>([
  ['the plain lines', (shown) => progressLines(null, shown, NOW).join('\n')],
  ['the table', progressText],
  ['the live view', (shown) => liveText(shown, { columns: 120, rows: 40, unicode: false, now: NOW })],
  ['the Web UI', (shown) => progressMarkdown(shown)],
])('%s', (_, screenOf) => {
  it('gives nodes with the same reason one line', () => {
    const waiting = (name: string, ...waitsFor: string[]): NodeProgress => node(name, { waitsFor })
    const nodes = [waiting('w-1', 'a reboot'), waiting('w-2', 'a budget'), waiting('w-10', 'a volume', 'a reboot')]
    const skipped = ['w-4', 'w-5'].map((name) => ({ name, pool: 'worker', why: 'it is excluded' }))

    const text = screenOf(progress({ nodes, skipped }))

    expect(text).toContain('w-1, w-10 wait for: a reboot')
    expect(text).toContain('skipped w-4, w-5: it is excluded')
    expect(text.match(/a reboot|a budget|a volume|excluded/g)).toHaveLength(4)
  })

  const pools = [{ pool: 'worker', type: 'worker', machines: 3, outOfDate: 0, unavailable: 0 }] as const
  const soak = { kind: 'soak', reason: 'stage 1 soaks', since: NOW, until: null, command: null } as const
  it.each<[string, Partial<Progress>]>([
    ['checking the result', { phase: 'waiting' }],
    ['cleaning up', { phase: 'releasing' }],
  ])('says "%s" after the last node, without an expected end', (words, changes) => {
    const text = screenOf(progress({ nodes: [], pools, expectedEnd: NOW, ...changes }))

    expect(text).toContain(`: ${words}, `)
    expect(text).not.toContain('expected end')
  })

  it('still says "waiting" during the last soak', () => {
    expect(screenOf(progress({ nodes: [], pools, phase: 'waiting', hold: soak }))).toContain(': waiting, ')
  })
})
