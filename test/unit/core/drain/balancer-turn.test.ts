import { expect, it } from 'vitest'
import { type BalancerFacts, balancerTurn } from '../../../../src/core/drain/balancer-turn.ts'
import { otherBalancedNodes, othersAmong, type Route } from '../../../../src/core/drain/routes.ts'
import { EXCLUDED } from '../../../../src/core/marks/exclusion.ts'
import type { NodeRecord } from '../../../../src/core/model/node.ts'
import type { PodRecord } from '../../../../src/core/model/pods.ts'
import { aNode, aPod, CORDONED_BY_US } from '../../../support/builders.ts'

const INGRESS = aPod({ uid: 'ingress' })
const WEB = aPod({ uid: 'web' })
const ONLY: Route = { pod: INGRESS, others: 'none' }
const SPARE: Route = { pod: INGRESS, others: 'serving' }
const ONLY_WEB: Route = { pod: WEB, others: 'none' }
const overdue = new Set([INGRESS.uid])

it.each<[string, Partial<BalancerFacts>, boolean, string[]]>([
  ['no pod needs the node', { routes: [] }, true, ['ingress']],
  ['the only pod waits for its successor', { due: [] }, false, []],
  ['the only pod gets no successor first', {}, false, []],
  ['the successor is new', { routes: [{ ...ONLY, others: 'new' }] }, false, ['ingress']],
  ['another pod serves', { routes: [SPARE] }, true, ['ingress']],
  ['another pod serves, without a settle time', { routes: [SPARE], settles: false }, false, []],
  ['another pod serves, and an earlier group is due', { routes: [SPARE], group: [WEB], due: [WEB] }, false, []],
  [
    'the only pod of a second Service is moving',
    { routes: [SPARE, ONLY_WEB], group: [INGRESS, WEB] },
    false,
    ['ingress'],
  ],
  ['the only pod of a second Service goes later', { routes: [SPARE, ONLY_WEB] }, false, []],
  [
    'a later pod of a second Service has a new peer',
    { routes: [SPARE, { pod: WEB, others: 'new' }] },
    false,
    ['ingress'],
  ],
  ['a second Service also serves elsewhere', { routes: [SPARE, { pod: WEB, others: 'serving' }] }, true, ['ingress']],
  [
    'drain.order puts a tied pod before the only pod of a Service',
    { routes: [ONLY_WEB], later: [WEB], isLast: true },
    false,
    [],
  ],
  ['that drain is blocked after the settle time', { routes: [SPARE, ONLY_WEB], isExcluded: true, overdue }, false, []],
  ['a blocked drain cuts no Service off', { routes: [SPARE], isExcluded: true, overdue }, true, []],
  ['an older version has set the label with the cordon', { isExcluded: true, due: [] }, false, []],
  ['a tied pod is due', { isLast: true }, true, ['ingress']],
  ['a budget keeps a tied pod', { isLast: true, isRefused: true }, false, []],
  ['a webhook keeps a tied pod', { isLast: true, isExcluded: true, overdue }, false, []],
  ['the tied pods are down, and a skipped pod stays', { isLast: true, isExcluded: true, group: [], due: [] }, true, []],
])('the label and the waiting pods if %s', (_, facts, exclude, waiting) => {
  const usual = { routes: [ONLY], group: [INGRESS], due: [INGRESS], settles: true, overdue: new Set<string>() }

  const turn = balancerTurn({ ...usual, isLast: false, isExcluded: false, isRefused: false, ...facts })

  expect([turn.exclude, [...turn.afterSettle, ...turn.afterDiscovery].map(({ uid }) => uid)]).toEqual([
    exclude,
    waiting,
  ])
})

it.each<[string, Route['others'], Partial<PodRecord>, Partial<NodeRecord>]>([
  ['has been Ready for a minute', 'serving', { readySeconds: 60 }, {}],
  ['has just become Ready', 'new', { readySeconds: 2 }, {}],
  ['has a clock that is far ahead', 'serving', { readySeconds: -600 }, {}],
  ['is not Ready', 'none', { ready: false }, {}],
  ['is terminating', 'none', { terminating: true }, {}],
  ['runs on the same node', 'none', { nodeName: 'w-1' }, {}],
  ['runs on an excluded node', 'none', {}, { labels: EXCLUDED }],
  ['runs on a node in another drain', 'none', {}, { marks: CORDONED_BY_US }],
  ['runs on a node that another client has cordoned', 'serving', {}, { unschedulable: true }],
])('another pod of a Service that %s counts as %s', (_, expected, pod, node) => {
  const nodes = otherBalancedNodes([aNode('w-1'), aNode('w-2', node)], 'w-1')

  expect(othersAmong([aPod({ nodeName: 'w-2', ...pod })], nodes)).toBe(expected)
})

it('gives load balancers time for the other node of a DaemonSet, which may just have returned', () => {
  const controller = { apiVersion: 'apps/v1', kind: 'DaemonSet', name: 'ingress' }
  const pods = [aPod({ nodeName: 'w-2', readySeconds: 60, controller })]

  expect([9, 10].map((seconds) => othersAmong(pods, new Set(['w-2']), seconds))).toEqual(['new', 'serving'])
})
