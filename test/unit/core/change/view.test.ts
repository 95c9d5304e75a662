import { describe, expect, it } from 'vitest'
import { type OpenChange, showChanges } from '../../../../src/core/change/view.ts'
import { FAILED } from '../../../support/builders.ts'
import { NOW } from './attempts.ts'
import {
  ACCEPTANCE,
  APPROVAL_STAGE,
  accepting,
  aGate,
  aHook,
  DOWN,
  type Fields,
  failed,
  INSTANCE,
  nodes,
  OLD,
  open,
  RESIZE,
  ruled,
  SOAK_STAGE,
  type State,
  staged,
  W1,
  W2,
  WEB,
} from './changes.ts'

const TRIAL = { touched: [W1], provenAt: NOW }
const shown = (fields: Fields, ...states: State[]): OpenChange | undefined =>
  showChanges([open({ ...TRIAL, ...fields })], nodes(...states)).openChanges?.[0]

describe('an open change in a status', () => {
  it('is missing if it has left no trace', () => {
    expect(showChanges([open()], nodes(OLD))).toEqual({})
  })

  it.each<[string, Fields, Partial<OpenChange>]>([
    ['a resize', { settings: RESIZE }, { canUndo: true }],
    ['a reboot', { kind: 'reboot', due: { [W1]: 'b0', [W2]: 'b1' } }, { kind: 'reboot', remaining: 1 }],
    ['a failure', failed(), { failure: { id: 'f1', type: 'VerifyFailed', message: 'w-1 fails', at: NOW } }],
    ['an acceptance', accepting({ failures: [ACCEPTANCE], machines: [W1] }), { accepted: [ACCEPTANCE] }],
  ])('has the fields of %s', (_, fields, expected) => {
    expect(shown(fields, {}, OLD)).toEqual({
      pool: 'worker',
      kind: 'settings',
      since: NOW,
      isUndone: false,
      canUndo: false,
      changed: { count: 1, names: ['w-1'] },
      lacks: expect.any(Array),
      otherLacks: expect.any(Array),
      ...expected,
    })
  })

  const [SOAKS, ASKS] = [ruled({ stages: [SOAK_STAGE] }), ruled({ stages: [APPROVAL_STAGE] })]
  it.each<[string, Fields, State[], RegExp[]]>([
    ['a trial', { workloads: [WEB], ...staged({ machines: [W1] }) }, [{}, OLD], [/w-2/]],
    ['a cancel', { provenAt: null, workloads: [WEB] }, [{}, OLD], [/workloads/, /w-2/]],
    ['a cancel after the last node', { provenAt: null }, [{}], [/check/]],
    ['a failed node that is Ready', {}, [{ node: { marks: FAILED } }], [/w-1/]],
    ['a failed node that is down', {}, [{ node: { marks: FAILED, ready: 'notReady' } }], [/w-1/]],
    ['new disk pressure', {}, [{ node: { taints: ['node.kubernetes.io/disk-pressure:NoSchedule'] } }], [/w-1/]],
    ['an etcd machine without a Node', {}, [{ type: 'etcd', node: null }], []],
    ['an accepted node', accepting({ machines: [W1] }), [DOWN, DOWN], [/w-1.*--node/]],
    ['an unverified instance', { groups: ['workers'] }, [{}, INSTANCE], [/w-2/]],
    ['a refused hook', { hooks: [aHook('w-1')] }, [{}], [/afterVerify.*w-1/]],
    ['an interrupted soak', { ...SOAKS, ...staged({ machines: [W1] }) }, [{}], [/soak.* 1/]],
    ['a passed soak', { ...SOAKS, ...staged({ machines: [W1], soaked: 1 }) }, [{}], []],
    ['a gate that failed in a soak', failed({ soakSeconds: 60, gates: [aGate('errors')] }), [{}], [/soak/, /errors/]],
    ['a question without an answer', ASKS, [{}, OLD], [/approval.* 1/, /w-2/]],
    ['an approval', { ...ASKS, ...staged({ isApproved: true }) }, [{}, OLD], [/w-2/]],
    ['a last stage without nodes', ASKS, [{}], []],
  ])('lists what is left after %s', (_, fields, states, lacks) => {
    expect(shown(fields, ...states)?.lacks).toEqual(lacks.map((one) => expect.stringMatching(one)))
  })

  it('keeps the remaining nodes and their usual checks apart from its other needs', () => {
    expect(shown({ ...ASKS, provenAt: null, workloads: [WEB] }, {}, OLD)?.otherLacks).toEqual([
      'the approval of stage 1',
    ])
  })

  it.each<[string, Fields, string]>([
    ['a success', {}, 'noderoll run SPEC --strict'],
    ['a failure', failed(), 'noderoll run SPEC --limit 1 --strict'],
    ['a cancel', { provenAt: null }, 'noderoll run SPEC --limit 1 --strict'],
    [
      'a success, and then a blocked drain',
      { workedAt: '2099-01-01T00:00:00Z' },
      'noderoll run SPEC --limit 1 --strict',
    ],
  ])('repeats a limit or not after %s', (_, fields, command) => {
    const again = ['run', 'SPEC', '--limit', '1', '--strict']

    expect(shown({ again, ...fields }, {}, OLD)?.command?.join(' ')).toBe(command)
  })

  it.each<[string, string, Fields, boolean]>([
    ['a cancel', 'run SPEC', {}, true],
    ['an interrupted undo', 'run SPEC --undo', { isUndone: true }, true],
    ['an automatic undo, because the command would repeat the bad change', 'run SPEC', { isUndone: true }, false],
    ['a trial on one node', 'run SPEC --node w-1', {}, false],
    ['a failed trial', 'run SPEC --node w-1', failed(), true],
    ['an interrupted reboot of one node', 'run SPEC --reboot --node w-1', { named: 'w-1' }, true],
  ])('offers its last command or not after %s', (_, command, fields, isOffered) => {
    expect(shown({ again: command.split(' '), ...fields }, {})?.command?.join(' ')).toBe(
      isOffered ? `noderoll ${command}` : undefined,
    )
  })
})
