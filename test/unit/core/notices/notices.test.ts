import { describe, expect, it } from 'vitest'
import { mergePatch } from '../../../../simulation/kubernetes/patches/merge-patch.ts'
import { cordon } from '../../../../src/core/marks/cordon.ts'
import { clearMarksChange } from '../../../../src/core/marks/marks.ts'
import type { Member } from '../../../../src/core/model/member.ts'
import type { NodeChange, NodeRecord } from '../../../../src/core/model/node.ts'
import { mayApprove, NOTICE_MARK, type Notice } from '../../../../src/core/model/notice.ts'
import { graceWithin, policyForNotice } from '../../../../src/core/notices/notice-drain.ts'
import { approvalChange, cordonForNotice, endNoticeChange } from '../../../../src/core/notices/notice-mark.ts'
import { whyControlPlaneNeeds } from '../../../../src/core/notices/notice-quorum.ts'
import { isEvicted, needsRun, whyNotOver } from '../../../../src/core/notices/notice-state.ts'
import { isUnavailable } from '../../../../src/core/pools/budget.ts'
import { brokenNodes } from '../../../../src/core/safety/health.ts'
import { holdups, quorumHoldups } from '../../../../src/core/safety/preflight.ts'
import { isInService } from '../../../../src/core/strategies/replace/replace-pool.ts'
import { readNode } from '../../../../src/providers/kubernetes/nodes/node-record.ts'
import {
  aBatch,
  aBatchNode,
  aControl,
  aNode,
  aPod,
  aWorker,
  CORDONED_BY_US,
  DRAIN_POLICY,
  etcdOf,
  FAILURE,
  LARGE,
  someMarks,
} from '../../../support/builders.ts'
import { NOTHING_RUNS } from '../../../support/offers.ts'

const NOW = Date.parse('2030-01-01T12:00:00Z')
const SOON = '2030-01-01T12:01:00Z'
const REBOOT: Notice = { id: 'a', type: 'Reboot', phase: 'due', notBefore: SOON, isShared: false }
const OK = { kind: 'ok' } as const
const QUORUM = { etcd: etcdOf(['c-1', 'c-2', 'c-3']), etcdReady: OK, apiServers: { 'c-2': OK, 'c-3': OK } }

describe('the cordon that notices and rollouts share', () => {
  const worker = aWorker('w-1')
  const metadata = { name: 'w-1', labels: {}, annotations: {} }
  const FOUND = { metadata, spec: { unschedulable: false }, status: { nodeInfo: { bootID: 'b1' } } }
  const STEPS: Record<string, (node: NodeRecord) => NodeChange | null> = {
    '+a': (node) => cordonForNotice(node, REBOOT, NOW),
    '-a': (node) => endNoticeChange(node, 'a'),
    '+b': (node) => cordonForNotice(node, { ...REBOOT, id: 'b' }, NOW),
    '-b': (node) => endNoticeChange(node, 'b'),
    '+rollout': (node) => {
      const writer = { rollout: 'r', run: '1', at: SOON, token: 't' }
      const next = cordon(node, worker.machine, aBatchNode(worker, 'roll', { wants: LARGE }), writer, NOTHING_RUNS)
      if (next.kind !== 'change') throw new Error(next.kind)
      return next.change
    },
    '-rollout': (node) => clearMarksChange(node),
    approve: (node) => approvalChange(node, 'a', SOON),
    cordon: () => ({ unschedulable: true }),
    uncordon: () => ({ unschedulable: false }),
  }
  const nodeAfter = (steps: readonly string[]): unknown =>
    steps.reduce<unknown>((node, name) => {
      const { unschedulable, ...metadata } = STEPS[name]?.(readNode(node)) ?? {}
      return mergePatch(Object(node), JSON.parse(JSON.stringify({ metadata, spec: { unschedulable } })))
    }, FOUND)

  it.each([
    '+a +a -a',
    '+a +b -a -b',
    '+a +rollout -a -rollout',
    '+a +rollout -rollout -a',
    '+rollout +a -a -rollout',
    '+rollout +a -rollout -a',
    '+rollout +a -rollout +rollout -a +b -rollout -b',
  ])('ends with the last step of %s, unless another client had cordoned the node', (story) => {
    const steps = story.split(' ')
    for (let count = 1; count < steps.length; count++) {
      const { unschedulable, labels } = readNode(nodeAfter(steps.slice(0, count)))
      expect([unschedulable, Object.keys(labels).length]).toEqual([true, steps.slice(0, count).includes('+a') ? 1 : 0])
    }
    expect(nodeAfter(steps)).toEqual(FOUND)
    expect(nodeAfter(['cordon', ...steps])).toEqual(nodeAfter(['cordon']))
  })

  it.each([
    ['+a approve', true],
    ['+a approve +b', true],
    ['+a', false],
    ['+b approve', false],
    ['+a approve uncordon', false],
    ['+a approve uncordon +b', false],
    ['+a uncordon approve cordon', false],
  ])('after %s lets the agent approve: %s', (story, expected) => {
    const { noticeMark, unschedulable } = readNode(nodeAfter(story.split(' ')))

    expect(mayApprove(REBOOT, noticeMark?.notices ?? [], unschedulable, NOW)).toBe(expected)
  })
})

it.each([
  ['that has become shared', { isShared: true }, NOW],
  ['that was postponed', { phase: 'later' }, NOW],
  ['whose approval has expired', {}, Date.parse(SOON)],
] as const)('the agent does not approve an event %s', (_, changes, nowMs) => {
  expect(mayApprove({ ...REBOOT, ...changes }, [{ ...REBOOT, approvedUntil: SOON }], true, nowMs)).toBe(false)
})

const DELETING = { act: 'delete', at: '2030-01-01T11:59:50Z', rollout: 'r', token: 't' }

it.each([
  ['deletes the machine', { acting: DELETING }, true],
  ['tried to delete it yesterday', { acting: { ...DELETING, at: '2029-12-31T12:00:00Z' } }, false],
  ['has failed to delete it', { acting: DELETING, failure: FAILURE }, false],
  ['updates its services', { acting: { ...DELETING, act: 'update' } }, false],
  ['still drains it', CORDONED_BY_US, false],
])('a deletion needs no drain only if the rollout has caused it: the rollout %s', (_, marks, expected) => {
  const node = aNode('w-1', { unschedulable: true, marks: someMarks(marks) })

  const mark = cordonForNotice(node, { ...REBOOT, type: 'Terminate' }, NOW)?.annotations?.[NOTICE_MARK]

  expect(mark?.includes('approvedUntil')).toBe(expected)
})

describe('a rollout', () => {
  const condition = (type: string, message: string, status = 'True') => ({
    status: { conditions: [{ type, status, message }] },
  })
  const reported = (changes: object) => condition('NoderollNotice', JSON.stringify([{ ...REBOOT, ...changes }]))
  const taint = (key: string) => ({ spec: { taints: [{ key, effect: 'NoSchedule' }] } })

  it.each([
    [true, reported({})],
    [true, reported({ phase: 'started' })],
    [true, condition('NoderollNotice', 'not JSON')],
    [true, taint('aws-node-termination-handler/spot-itn')],
    [true, taint('aks-node-termination-handler/preempt')],
    [true, condition('VMEventScheduled', 'Preempt Scheduled: Mon, 02 Mar 2020 19:01:45 GMT')],
    [true, condition('VMEventScheduled', '')],
    [true, condition('DrainInProgress', '')],
    [true, condition('MaintenanceInProgress', '')],
    [true, condition('GracefulNodeShutdownInProgress', '')],
    [false, condition('MaintenanceInProgress', '', 'False')],
    [false, condition('MaintenancePlanned', '')],
    [false, condition('Drained', '')],
    [false, reported({ phase: 'later' })],
    [false, reported({ type: 'Freeze' })],
    [false, condition('NoderollNotice', '', 'False')],
    [false, taint('aws-node-termination-handler/rebalance-recommendation')],
    [false, condition('VMEventScheduled', 'Freeze Scheduled: Mon, 02 Mar 2020 19:01:45 GMT')],
    [false, condition('VMEventScheduled', 'Redeploy Scheduled: Thu, 29 Oct 2099 14:34:26 GMT. DurationInSeconds: -1.')],
    [false, condition('VMEventScheduled', 'VM has no scheduled event', 'False')],
  ])('counts a node as down (%s) if it has %j', (isDown, fields) => {
    const { announcedBy, busyWith } = readNode({ metadata: { name: 'any' }, ...fields })
    const announced = ({ node, ...member }: Member): Member => ({
      ...member,
      node: node && { ...node, busyWith, ...(announcedBy && { announcedBy }) },
    })
    const [worker, other, control] = [announced(aWorker('w-1')), aWorker('w-2'), aControl('c-1')]
    const facts = { ...QUORUM, outsiders: [], members: [worker, other] }
    const waits = (next: Member, tolerateUnready = 0) =>
      holdups(aBatch([next]), facts, { tolerateUnready, startStopped: true }).length > 0
    const members = [control, announced(aControl('c-2')), aControl('c-3')]

    expect([isUnavailable(worker), !isInService(worker), waits(other), waits(worker)]).toEqual(Array(4).fill(isDown))
    expect([waits(other, 1), waits(worker, 1)]).toEqual([false, isDown])
    expect(quorumHoldups([aBatchNode(control)], { ...facts, members })).toHaveLength(isDown ? 1 : 0)
  })

  it('still answers for a broken node that another tool repairs', () => {
    const node = readNode({ metadata: { name: 'w-1' }, ...condition('MaintenanceInProgress', '') })

    expect(brokenNodes([{ ...aWorker('w-1'), node }])).toHaveLength(1)
  })
})

it.each([
  ['is healthy', {}, 0],
  ['is announced too', { announcedBy: 'Azure', busyWith: 'Azure' }, 1],
  ['is in a rollout', { marks: CORDONED_BY_US, unschedulable: true }, 1],
  ['is not Ready', { ready: 'notReady' }, 1],
] as const)('the approval for a control node checks another one that %s', (_, changes, reasons) => {
  const control = (name: string, more = {}) => aNode(name, { controlPlane: true, ...more })
  const outsiders = [control('c-1'), control('c-2', changes), control('c-3')]

  expect(whyControlPlaneNeeds(control('c-1'), { ...QUORUM, members: [], outsiders })).toHaveLength(reasons)
})

it('a missing condition does not end an event', () => {
  expect([whyNotOver(aNode('w-1')).length, whyNotOver(aNode('w-1', { notices: [] })).length]).toEqual([1, 0])
})

it.each([
  ['Reboot', false, 'running', false],
  ['Reboot', false, 'broken', false],
  ['Reboot', true, 'broken', true],
  ['Freeze', false, 'completed', false],
  ['Preempt', false, 'completed', false],
  ['Preempt', true, 'completed', true],
] as const)('a %s (over: %s) with a %s workflow gets another one: %s', (type, isCleanup, last, expected) => {
  expect(needsRun({ notice: { ...REBOOT, type }, isCleanup }, last)).toBe(expected)
})

it.each([
  [30, 900, 30],
  [600, 30, 25],
  [30, -1, 1],
])('a grace period of %i s with %i s left becomes %i s', (graceSeconds, left, expected) => {
  expect(graceWithin(aPod({ graceSeconds }), DRAIN_POLICY, left)).toBe(expected)
})

it.each([
  ['Preempt', 'unknown', true],
  ['Preempt', 'notReady', false],
  ['Preempt', 'ready', false],
  ['Reboot', 'unknown', false],
] as const)('a %s of a node that is %s has switched its machine off for good: %s', (type, ready, expected) => {
  expect(isEvicted(aNode('w-1', { ready, notices: [{ ...REBOOT, type }] }))).toBe(expected)
})

it.each([
  ['keeps the default with enough time', null, 600, null],
  ['drops the default with little time', null, 100, 0],
  ['keeps 0', 0, 600, 0],
  ['gives a long wait half of the time', 400, 600, 300],
])('for load balancers, a notice %s', (_, loadBalancerSettleSeconds, leftSeconds, expected) => {
  const policy = policyForNotice({ ...DRAIN_POLICY, loadBalancerSettleSeconds }, REBOOT, leftSeconds)

  expect(policy.loadBalancerSettleSeconds).toBe(expected)
})

it('a Spot eviction evicts all pods at once', () => {
  const slow = { ...DRAIN_POLICY, order: { by: 'priority' }, loadBalancerSettleSeconds: 60 } as const

  const policy = policyForNotice(slow, { ...REBOOT, type: 'Preempt' }, 30)

  expect(policy).toMatchObject({ order: { by: 'together' }, loadBalancerSettleSeconds: 0, barePods: 'evict' })
})
