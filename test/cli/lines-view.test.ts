import { afterEach, describe, expect, it, vi } from 'vitest'
import { linesView } from '../../src/cli/output/lines-view.js'
import { createOutput, type Output } from '../../src/cli/output/output.js'
import type { Progress } from '../../src/core/progress.js'

const PROGRESS: Progress = {
  cluster: 'prod',
  phase: 'rolling',
  paused: false,
  cancelRequested: 'no',
  batch: { number: 1, pool: 'worker', recovery: false },
  nodes: [
    {
      node: 'w-1',
      pool: 'worker',
      step: 'drain',
      since: '2026-11-30T11:59:30.000Z',
      waitsFor: ['budget shop/web'],
    },
  ],
  pools: [{ pool: 'worker', type: 'worker', machines: 3, outOfDate: 3, unavailable: 0 }],
  done: { count: 0, names: [] },
  skipped: [],
  notes: [],
  waitsFor: [],
  startedAt: '2026-11-30T11:59:00.000Z',
  expectedEnd: null,
  lastError: null,
}

describe('the line-by-line view of a watched rollout', () => {
  afterEach(() => vi.restoreAllMocks())

  it.each([
    ['text', ''],
    ['json', '{"kind":"progress"}\n'],
    ['yaml', '---\nkind: progress\n'],
  ] as const)('prints an event without text in the format %s as %j', (format, expected) => {
    let written = ''
    vi.spyOn(process.stdout, 'write').mockImplementation((text) => {
      written += text
      return true
    })

    createOutput(format).event({ kind: 'progress' }, () => '')

    vi.restoreAllMocks()
    expect(written).toBe(expected)
  })

  it('prints the last error during the release only if the release takes longer than 10 seconds', () => {
    vi.useFakeTimers({ toFake: ['performance'] })
    const said: string[] = []
    const view = linesView({
      live: false,
      answer: () => undefined,
      note: () => undefined,
      event: (value, text) => said.push(text(value)),
    })
    const releasing = { ...PROGRESS, phase: 'releasing', lastError: 'w-1 is blocked' } as const

    view.show(releasing)
    const early = said.join('\n')
    vi.advanceTimersByTime(11_000)
    view.show(releasing)
    vi.useRealTimers()

    expect(early).not.toContain('w-1 is blocked')
    expect(said.at(-1)).toMatch(/last error: w-1 is blocked$/)
  })

  it('emits one event for each change of the progress, and none without a change', () => {
    const events: { value: object; text: string }[] = []
    const output: Output = {
      live: false,
      answer: () => undefined,
      note: () => undefined,
      event: (value, text) => events.push({ value, text: text(value) }),
    }
    const view = linesView(output)
    const nothingBlocks = { ...PROGRESS, nodes: PROGRESS.nodes.map((node) => ({ ...node, waitsFor: [] })) }

    for (const progress of [PROGRESS, structuredClone(PROGRESS), nothingBlocks, nothingBlocks, PROGRESS]) {
      view.show(progress)
    }

    expect(events).toEqual([
      {
        value: { kind: 'progress', progress: PROGRESS },
        text: expect.stringContaining('waits for: budget shop/web'),
      },
      { value: { kind: 'progress', progress: nothingBlocks }, text: '' },
      { value: { kind: 'progress', progress: PROGRESS }, text: expect.stringContaining('budget shop/web') },
    ])
  })
})
