import { stripVTControlCharacters } from 'node:util'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { KnownSpec } from '../../src/cli/output/known-spec.ts'
import { foldLines, table } from '../../src/cli/output/layout.ts'
import { listText } from '../../src/cli/output/list-text.ts'
import { liveText } from '../../src/cli/output/live-text.ts'
import { progressText } from '../../src/cli/output/progress-text.ts'
import { failureText, resultText } from '../../src/cli/output/result-text.ts'
import { statusText } from '../../src/cli/output/status-text.ts'
import { createProgram } from '../../src/cli/program.ts'
import type { ClusterStatus, Hold, OpenChange, Progress, RolloutResult } from '../../src/client/index.ts'
import type { ActionKind, ChangeDescription, ChangedValue } from '../../src/core/model/description.ts'
import { sayHold } from '../../src/core/model/hold.ts'
import type { NodeStep } from '../../src/core/model/progress.ts'
import { progressMarkdown } from '../../src/core/monitoring/progress-markdown.ts'
import { FAILED_CHANGE, OPEN_CHANGE } from './open-changes.ts'

const COLUMNS = 80
const RUN = '019b5a3e-7c41-7d02-9f6e-41d05f3a9c1e'
const SIZE = { what: 'offering', from: ['Standard_D2s_v5'], to: 'Standard_D4s_v5' }
const IMAGE = { what: 'image', from: ['13.0.1'], to: '13.0.2' }
const KUBELET = { what: 'kubelet', from: ['1.33.4'], to: '1.34.3' }
const POOL = { pool: 'worker', type: 'worker', machines: 6, outOfDate: 5, unavailable: 1, settings: null } as const
const REASON = 'pod shop/cart-7f9c5d4b8-abcde is protected by budget shop/cart (needs 2 healthy, has 2)'
const APPROVAL: Hold = {
  kind: 'approval',
  reason: 'stage 2 of pool worker waits for an approval',
  since: '2026-01-02T03:20:00.000Z',
  until: null,
  command: 'noderoll approve prod-eu worker/2/5f3a9c1e',
  details: ['the soak of stage 1 observed w-1 for 1h, with 4 Ready pods of Deployment shop/cart'],
}

function described(kind: ActionKind, values: ChangedValue[], more: Partial<ChangeDescription> = {}): ChangeDescription {
  return { nodes: 6, of: 9, actions: [{ kind, nodes: 6, drained: 6, values }], pools: [], irreversible: [], ...more }
}

function progressOf(change: ChangeDescription, step: NodeStep): Progress {
  return {
    ...{ cluster: 'prod-eu', change, phase: 'rolling', toGo: 3, paused: false, cancelRequested: 'no' },
    ...{ batch: { number: 2, pool: 'worker', recovery: false }, pools: [POOL], done: { count: 1, names: ['w-1'] } },
    ...{ skipped: [], notes: [], waitsFor: [], startedAt: '2026-01-02T03:00:00.000Z', lastError: null },
    expectedEnd: '2026-01-02T04:00:00.000Z',
    nodes: [
      { node: 'w-2', pool: 'worker', step, since: '2026-01-02T03:10:00.000Z', waitsFor: [] },
      { node: 'w-3', pool: 'worker', step: 'drain', since: '2026-01-02T03:11:00.000Z', waitsFor: [REASON] },
    ],
  }
}

function held(change: ChangeDescription): Progress {
  const waitsFor = [sayHold(APPROVAL)]
  return {
    ...progressOf(change, 'done'),
    phase: 'waiting',
    toGo: 5,
    nodes: [],
    expectedEnd: null,
    hold: APPROVAL,
    waitsFor,
  }
}

function failureOf(change: ChangeDescription, open: Partial<OpenChange>): RolloutResult {
  const outcome = 'noderoll returned w-3 to its previous state; evicted pods stay on their new nodes'
  return {
    ...{ cluster: 'prod-eu', change, outcome: 'failed', state: 'Running', done: { count: 1, names: ['w-1'] } },
    ...{ skipped: [], leftCordoned: [], pools: [POOL], warnings: [], capacity: null, lastError: null },
    failed: [{ node: 'w-3', step: 'drain', type: 'DrainBlocked', reason: `could not drain w-3: ${REASON}`, outcome }],
    openChanges: [{ ...FAILED_CHANGE, ...open }],
  }
}

const LOCKED: ClusterStatus = {
  ...{ cluster: 'prod-eu', state: 'Updating', capacity: null, marked: [], problems: [], nextPage: null },
  holder: `0b8f6c1a-52e4-4a0b-8d53-6f3b1c2e9a77/default/cluster-rollout/prod-eu/${RUN}`,
  holderSince: '2026-01-02T03:00:00.000Z',
  holderState: 'running',
  lastError: 'cancelled by root at 2026-01-01T00:00:00.000Z',
  lastErrorKind: 'cancel',
  pools: [{ ...POOL, outOfDateNodes: ['w-2', 'w-3', 'w-4', 'w-5', 'w-6'] }],
}

function printed(text: string, width: number, path = 'prod.yaml'): string {
  const spec = new KnownSpec()
  spec.use(path)
  return foldLines(spec.completeCommands(text), width)
}

const shown = (text: string): string[] => stripVTControlCharacters(printed(text, COLUMNS)).split('\n')

beforeEach(() => {
  const stdout = Object.assign(Object.create(process.stdout), { isTTY: true, columns: COLUMNS })
  vi.spyOn(process, 'stdout', 'get').mockReturnValue(stdout)
})
afterEach(() => vi.restoreAllMocks())

describe('a terminal with 80 columns', () => {
  const patch = { task: { name: 'patch', reboot: 'ifRequired', kubernetesVersion: null } } as const
  const undo = described('resize', [{ what: 'offering', from: ['large'], to: 'small' }], { isUndo: true })
  const resize = described('resize', [SIZE])

  it.each<[string, ChangeDescription, NodeStep, Partial<OpenChange>, boolean]>([
    ['resize 6 of 9 nodes: offering Standard_D2s_v5 → Standard_D4s_v5', resize, 'resize', {}, true],
    ['replace 6 of 9 nodes: image 13.0.1 → 13.0.2', described('replace', [IMAGE]), 'removeMachine', {}, true],
    ['reimage 6 of 9 nodes: image 13.0.1 → 13.0.2', described('reimage', [IMAGE]), 'start', {}, true],
    ['reboot 6 of 9 nodes', described('reboot', []), 'reboot', { kind: 'reboot' }, false],
    [
      'update services on 6 of 9 nodes: kubelet 1.33.4 → 1.34.3',
      described('services', [KUBELET]),
      'update',
      { canUndo: false },
      false,
    ],
    ['patch 6 of 9 nodes', described('task', [], patch), 'task', { kind: 'task' }, false],
    ['undo the last change on 6 of 9 nodes: offering large → small', undo, 'resize', { isUndone: true }, false],
  ])('shows one line for the change in progress and status: %s', (line, change, step, open, offersUndo) => {
    const frame = { columns: COLUMNS, rows: 24, unicode: true, now: '2026-01-02T03:12:00.000Z' }
    const failed = failureOf(change, open)
    const failure = shown(`${resultText(failed)}\n\n${failureText(failed)}`)
    const status = shown(statusText({ ...LOCKED, progress: held(change) }))
    const progress = progressOf(change, step)

    const running = [shown(progressText(progress)), shown(liveText(progress, frame)), status]
    for (const lines of running) expect(lines.slice(0, 3)).toContain(`change: ${line}`)
    for (const lines of [...running, failure]) {
      expect(lines.filter(({ length }) => length > COLUMNS)).toEqual([])
      expect(lines.join(' ')).not.toMatch(/SPEC|waits for: [^:]*waits for/)
    }
    expect(progressMarkdown(progress).replaceAll('\\', '')).toContain(`change: ${line}`)
    expect(failure.some((one) => one.endsWith(' noderoll undo --file prod.yaml'))).toBe(offersUndo)
    expect(status).toContain(`  ${APPROVAL.command}`)
  })

  it('shows the progress', () => {
    expect(shown(progressText(progressOf(resize, 'resize')))).toEqual([
      'prod-eu: rolling worker, 2 nodes in progress, 1 done, 3 to go, expected end',
      '  04:00:00Z',
      'change: resize 6 of 9 nodes: offering Standard_D2s_v5 → Standard_D4s_v5',
      '',
      'NODE  POOL    STEP    SINCE      WAITS FOR',
      'w-2   worker  resize  03:10:00Z',
      'w-3   worker  drain   03:11:00Z  pod shop/cart-7f9c5d4b8-abcde is protected by',
      '                                 budget shop/cart (needs 2 healthy, has 2)',
      '',
      'POOL    TYPE    MACHINES  OUT OF DATE  UNAVAILABLE',
      'worker  worker  6         5            1',
    ])
  })

  it('offers no undo of older settings after a failed reboot', () => {
    expect(failureText({ ...failureOf(described('reboot', []), {}), openChanges: [OPEN_CHANGE] })).not.toContain(
      'undo ',
    )
  })

  it('names the new nodes of a replacement, and not the deleted ones', () => {
    const old = { count: 2, names: ['w-1', 'w-2'] }
    const added = { count: 2, names: ['w-7', 'w-8'] }
    const ended = { ...failureOf(described('replace', [IMAGE]), {}), failed: [], openChanges: [], added, deleted: old }

    expect(shown(resultText({ ...ended, outcome: 'done', done: old })).slice(0, 3)).toEqual([
      'prod-eu: done, 2 nodes replaced; the nodes are healthy',
      'change: replace 6 of 9 nodes: image 13.0.1 → 13.0.2',
      'new nodes: w-7, w-8',
    ])
    expect(resultText({ ...ended, done: { count: 3, names: ['c-1', ...old.names] } })).toContain(
      '1 node rolled (c-1), 2 nodes replaced',
    )
  })

  const interruption = { command: 'noderoll run --file SPEC --continue', change: 'reboot 6 of 9 nodes' }
  const LOCK = 'locked since 2026-01-02 03:00:00Z by run 5f3a9c1e'
  it.each<[string, Partial<Parameters<typeof statusText>[0]>, string[]]>([
    [
      'waits for an approval',
      { progress: held(resize) },
      [
        'prod-eu: a rollout is running',
        'change: resize 6 of 9 nodes: offering Standard_D2s_v5 → Standard_D4s_v5',
        LOCK,
        'waiting, 1 done, 5 to go',
        'stage 2 of pool worker waits for an approval',
        'the soak of stage 1 observed w-1 for 1h, with 4 Ready pods of Deployment',
        '  shop/cart',
        'To approve, run:',
        '  noderoll approve prod-eu worker/2/5f3a9c1e',
      ],
    ],
    [
      'is interrupted',
      { interruption },
      [
        'prod-eu: the rollout is interrupted',
        'change: reboot 6 of 9 nodes',
        LOCK,
        'Nothing continues until you run:',
        '  noderoll run --file prod.yaml --continue',
      ],
    ],
    [
      'was terminated',
      { state: 'Alert', holderState: 'ended' },
      [
        'prod-eu: needs attention',
        LOCK,
        'It has ended without its cleanup. Start the rollout again, or run:',
        '  noderoll release --file prod.yaml',
      ],
    ],
    [
      'belongs to another Temporal server',
      { holder: 'other/default/rollout/run', holderState: 'unknown' },
      ['prod-eu: locked by a rollout', 'locked since 2026-01-02 03:00:00Z by other/default/rollout/run'],
    ],
  ])('shows in the status, without the error of an earlier rollout, that the holder %s', (_, now, expected) => {
    const lines = shown(statusText({ ...LOCKED, ...now }))

    expect(lines.slice(0, lines.indexOf(''))).toEqual(expected)
    expect(lines.join()).not.toContain('cancelled')
  })

  const pool = {
    pool: 'worker',
    type: 'worker',
    machines: 3,
    outOfDate: 0,
    unavailable: 0,
    outOfDateNodes: [],
  } as const
  const settings = { offerings: ['host'], rootDiskGiB: null, affinityGroups: [] }
  const failed = { name: 'w-2', pool: 'worker', why: 'the step "verify" failed: the disk is full' }
  it.each<[string, Partial<Parameters<typeof statusText>[0]>]>([
    ['healthy, no rollout running', { pools: [{ ...pool, settings }] }],
    ['the nodes are healthy, no rollout running', { applications: {} }],
    ['the nodes are healthy, no rollout running', { applications: { others: 'up', down: ['Deployment a/b'] } }],
    ['1 node unavailable, no rollout running', { pools: [{ ...pool, settings, unavailable: 1 }] }],
    ['the last rollout failed; the cluster is healthy', { lastError: 'could not drain w-2' }],
    [
      'the last rollout failed; 1 node unavailable',
      { lastError: 'could not drain w-2', pools: [{ ...pool, settings, unavailable: 1 }] },
    ],
    ['healthy, no rollout running', { lastError: 'cancelled by ada at 2026-01-02T03:00:00Z', lastErrorKind: 'cancel' }],
    ['healthy, no rollout running', { lastError: 'skipped: c-1 (the only control node)', lastErrorKind: 'leftOut' }],
    [
      'needs attention: w-2',
      { state: 'Alert', marked: [failed], lastError: 'still in quarantine: w-2', lastErrorKind: 'leftOut' },
    ],
    [
      'the last rollout failed; the cluster needs attention: w-2',
      {
        state: 'Alert',
        marked: [failed],
        failed: [{ node: 'w-2', reason: 'the disk is full' }],
        lastError: 'w-2: the disk is full',
      },
    ],
  ])('shows the status "%s", with each error once and without settings of hosts', (words, now) => {
    const text = shown(
      statusText({
        ...LOCKED,
        holder: null,
        state: 'Running',
        openChanges: [],
        marked: [],
        pools: [],
        applications: { others: 'up' },
        ...('lastError' in now && { lastErrorKind: 'failure' }),
        ...now,
      }),
    )

    expect(text[0]).toBe(`prod-eu: ${words}`)
    expect(text.join()).not.toMatch(/offering host|disk is full.*disk is full/)
  })

  it('shows the memory in GiB, and no empty list of affinity groups', () => {
    const pools = [{ ...pool, settings: { offerings: ['large'], rootDiskGiB: null, affinityGroups: [] } }]
    const text = shown(statusText({ ...LOCKED, pools, capacity: { machines: 7, cpu: 14, memoryMiB: 57_344 } }))

    expect(text).toContain('settings of worker: offering large')
    expect(text).toContain('capacity: 7 machines, 14 CPU, 56 GiB memory')
  })

  it('lists the run id and the change of each rollout, also for an older version', () => {
    const common = { kind: 'rollout', cluster: 'prod-eu', workflowId: 'cluster-rollout/prod-eu', runId: RUN } as const
    const times = { startedAt: '2026-01-02T03:00:00Z', endedAt: '2026-01-02T03:04:10Z' }
    const old = { ...common, ...times, outcome: 'done', by: 'ada', nodesDone: 2, notice: null } as const
    const failed = { ...old, outcome: 'failed', change: interruption.change } as const
    const open = { ...failed, outcome: 'running', endedAt: null, nodesDone: null, interruption } as const

    expect(shown(listText([open, failed, old]))).toEqual([
      'CLUSTER  RUN ID    STARTED            TOOK    OUTCOME',
      'prod-eu  5f3a9c1e  2026-01-02 03:00Z          interrupted',
      '  what: reboot 6 of 9 nodes; by ada',
      'prod-eu  5f3a9c1e  2026-01-02 03:00Z  4m 10s  failed',
      '  what: reboot 6 of 9 nodes; 2 nodes done; by ada',
      'prod-eu  5f3a9c1e  2026-01-02 03:00Z  4m 10s  done',
      '  what: rollout of 2 nodes; by ada',
      '',
      'To continue an interrupted rollout, run:',
      '  noderoll run --file prod.yaml --continue',
    ])
  })
})

describe('a command in a text', () => {
  const TAKE_OVER = `noderoll release --file prod.yaml --take-over 'a b/default/cluster-rollout/prod-eu/${RUN}'`

  it.each([
    [`if it no longer exists, run ${TAKE_OVER} (or the workflow releaseCluster)`, TAKE_OVER],
    ['finish it with: noderoll run --file SPEC --continue. Or else', 'noderoll run --file prod.yaml --continue'],
    ['To stop it, first run: noderoll cancel prod-eu --now', 'noderoll cancel prod-eu --now'],
    ['  noderoll accept prod 5f3a9c1e --reason TEXT', 'noderoll accept prod 5f3a9c1e --reason TEXT'],
    [`Web UI: http://127.0.0.1:8233/workflows/prod/${RUN}`, `http://127.0.0.1:8233/workflows/prod/${RUN}`],
  ])('stays on one line at any width, in a text and in a table: %s', (text, command) => {
    for (let width = 20; width <= 120; width += 5) {
      const inTable = table(
        [
          ['NODE', 'WAITS FOR'],
          ['w-1', text.replace('SPEC', 'prod.yaml')],
        ],
        width,
      ).join('\n')

      expect(printed(text, width)).toContain(command)
      expect(printed(inTable, width)).toContain(command)
    }
  })

  it('is recognized for each command of the program', () => {
    const commands = createProgram().commands.map((command) => `noderoll ${command.name()} prod --local`)

    expect(commands.filter((command) => !printed(`use ${command}`, 10).includes(command))).toEqual([])
  })

  it('does not keep the rest of the sentence on its line', () => {
    expect(printed('use noderoll release to return the node to service', 24).split('\n')).toEqual([
      'use noderoll release',
      '  to return the node to',
      '  service',
    ])
  })

  it.each([
    ['rollout.yaml', 'noderoll undo'],
    ['specs/prod.yaml', 'noderoll undo --file specs/prod.yaml'],
    ["ada's $& spec.yaml", String.raw`noderoll undo --file 'ada'\''s $& spec.yaml'`],
  ])('names the file %s that the user has named', (path, command) => {
    expect(printed('noderoll undo --file SPEC', COLUMNS, path)).toBe(command)
    expect(printed('to go back, run noderoll undo --file SPEC', COLUMNS, path)).toBe(`to go back, run:\n  ${command}`)
  })
})
