import { PassThrough } from 'node:stream'
import { stripVTControlCharacters } from 'node:util'
import { describe, expect, it } from 'vitest'
import { RELEASE_COMMAND } from '../../../src/api/failures.ts'
import { foldLines } from '../../../src/cli/output/layout.ts'
import { liveText } from '../../../src/cli/output/live-text.ts'
import { liveView } from '../../../src/cli/output/live-view.ts'
import { createOutput } from '../../../src/cli/output/output.ts'
import { planText } from '../../../src/cli/output/plan-text.ts'
import { progressText } from '../../../src/cli/output/progress-text.ts'
import { type Finding, failingAt, refusal, warning, withRemedies } from '../../../src/core/findings/finding.ts'
import { listsOf } from '../../../src/core/findings/lists.ts'
import { withSummary } from '../../../src/core/findings/summaries.ts'
import type { Progress } from '../../../src/core/model/progress.ts'
import { EMPTY_PLAN } from './plans.ts'

const NOW = '2027-01-01T19:20:35.000Z'
const WIDTHS = [40, 80, Number.POSITIVE_INFINITY]
const PATCH = `kubectl patch pdb gitea -n selfhosted --type=merge -p '{"spec":{"minAvailable":0},"note":"a, b. c (d)"}'`

const linesOf = (text: string, width: number): string[] =>
  stripVTControlCharacters(foldLines(text, width))
    .split('\n')
    .map((line) => line.trim())

describe.each(WIDTHS)('at %s columns', (width) => {
  it.each([
    [`a budget blocks. If not: ${PATCH}. Or add a replica`, PATCH],
    [`\u001b[33m  w-1 waits; see: ${PATCH}\u001b[39m`, PATCH],
    [`the cleanup failed. Run ${RELEASE_COMMAND}`, 'noderoll release --file SPEC'],
    ['w-1 is locked (to see why, run: noderoll status prod)', 'noderoll status prod'],
    ['to reboot, run: noderoll run --reboot --node w-1,w-2.', 'noderoll run --reboot --node w-1,w-2'],
    [
      String.raw`finish it with: noderoll run --file 'ada'\''s, a.yaml'; then wait`,
      String.raw`noderoll run --file 'ada'\''s, a.yaml'`,
    ],
    ['start one with: temporal server start-dev', 'temporal server start-dev'],
    [`hide them. On another host, run: sh -c 'for id in 1; do qm; done'`, `sh -c 'for id in 1; do qm; done'`],
    ['the key is not known; run: ssh 10.0.0.1', 'ssh 10.0.0.1'],
    ['on the node, run: journalctl -u kubelet. After a resize, wait', 'journalctl -u kubelet'],
    [`Next:\n  ssh w-1 'echo and then: ${'kubectl get pods '.repeat(6)}'`, /^ssh w-1 'echo .* '$/],
    [`Next:\n  temporal workflow start --input "$(cat rollout.json)" --input '{"undo":true}'`, /^temporal .*'$/],
  ])('the command has a line of its own in: %s', (text, command) => {
    expect(linesOf(text, width)).toContainEqual(typeof command === 'string' ? command : expect.stringMatching(command))
  })

  const found = (make: typeof warning): Finding =>
    withRemedies(make('code', 'gitea', 'a budget blocks'), [
      { kind: 'repair', text: 'add a replica' },
      { kind: 'skip', text: 'skip it', command: ['kubectl', 'annotate', 'node', 'for', 'a=b'] },
      { kind: 'relax', text: 'go on' },
    ])

  it.each([
    ['a refusal', [found(refusal)]],
    ['an expected failure', [failingAt('budget', found(warning))]],
    ['warnings that share a line', [1, 2].map((n) => withSummary({ ...found(warning), reason: `${n}` }, 'blocked'))],
  ])('the plan gives a line to the command of %s', (_, findings) => {
    const lines = linesOf(planText({ ...EMPTY_PLAN, ...listsOf(findings) }), width)

    expect(lines.slice(-2)).toEqual(['kubectl annotate node for a=b', 'Or go on'])
    expect(lines.join(' ')).toContain('. Add a replica. Or skip it: kubectl')
  })
})

it.each([
  'noderoll: noderoll run has not rolled prod here; name its spec with --file',
  'could not log in: ssh cannot read the private key; use another',
  'w-1: kubectl-like tools fail',
  `could not parse: kubectl get 'pod`,
])('a sentence without a command stays whole: %s', (text) => {
  expect(foldLines(text, Number.POSITIVE_INFINITY)).toBe(text)
})

it('the words around a command stay', () => {
  expect(foldLines('  - w-1 is stuck; run: kubectl uncordon w-1. Or use: noderoll cancel (it is safe)', 80)).toBe(
    '  - w-1 is stuck; run:\n      kubectl uncordon w-1\n    Or use:\n      noderoll cancel\n    (it is safe)',
  )
})

describe('the waits of a node', () => {
  const LONG = 'pod shop/web-1 is protected by budget shop/web (needs 2 healthy, has 2)'
  const waiting = (...waitsFor: string[]): Progress => ({
    ...{ cluster: 'home', phase: 'rolling', paused: false, cancelRequested: 'no', toGo: 0, batch: null, pools: [] },
    ...{ done: { count: 0, names: [] }, skipped: [], notes: [], waitsFor: [] },
    ...{ startedAt: NOW, expectedEnd: null, lastError: null },
    nodes: [{ node: 'w-3', pool: 'worker', step: 'drain', since: NOW, waitsFor }],
  })
  const screen = (progress: Progress, columns: number, rows = 24): string[] =>
    stripVTControlCharacters(liveText(progress, { columns, rows, unicode: false, now: NOW })).split('\n')

  it('each have a line of their own, and so has a command', () => {
    const progress = waiting(LONG, 'a taint; see: kubectl describe node w-3', 'pod a/b is still stopping')

    expect(screen(progress, 80).slice(-5)).toEqual([
      'w-3   drain  19:20:35Z (0s)  pod shop/web-1 is protected by budget shop/web',
      '                               (needs 2 healthy, has 2)',
      '                             a taint; see:',
      '                               kubectl describe node w-3',
      '                             pod a/b is still stopping',
    ])
    expect(screen(progress, 50).slice(-3)).toEqual([
      '  waits for: a taint; see:',
      '    kubectl describe node w-3',
      '  waits for: pod a/b is still stopping',
    ])
    expect(linesOf(progressText(progress), 200).slice(-2)).toEqual([
      'kubectl describe node w-3',
      'pod a/b is still stopping',
    ])
  })

  it('show no half of a command on a full screen', () => {
    const wait = `${'x '.repeat(100)}run: kubectl delete pods --all-namespaces -l ${'a'.repeat(400)}`

    expect(screen(waiting(wait), 80, 11).join('\n')).toMatch(/run:\.\.\.$/)
  })

  it('print a command once above the live view, if the view would break it', () => {
    const notes: string[] = []
    const terminal = Object.assign(new PassThrough(), { columns: 80, rows: 24 }) as unknown as NodeJS.WriteStream
    const view = liveView({ ...createOutput('text'), note: (text) => notes.push(text) }, terminal)

    for (const _ of [1, 2]) view.show(waiting(`a budget; run: ${PATCH}`, 'a taint; see: kubectl describe node w-3'))
    view.close('ended')

    expect(notes).toEqual([`  ${PATCH}`])
  })
})
