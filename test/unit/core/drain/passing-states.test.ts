import { expect, it } from 'vitest'
import { drainAdvice } from '../../../../src/core/drain/drain-advice.ts'
import { podVerdict, sortPods } from '../../../../src/core/drain/filters.ts'
import { phaseOf } from '../../../../src/core/drain/phase.ts'
import type { Standing } from '../../../../src/core/drain/standing.ts'
import { sayRemedies } from '../../../../src/core/findings/remedy.ts'
import type { BudgetRecord, PodRecord } from '../../../../src/core/model/pods.ts'
import type { DrainPolicy } from '../../../../src/core/model/spec.ts'
import { aPod, DRAIN_POLICY } from '../../../support/builders.ts'

const FACTS = { daemonSets: new Set<string>(), silentSeconds: 0 }
const BUILD = aPod({ uid: 'build', controller: null, runsToEnd: true })
const DRAIN = { policy: { ...DRAIN_POLICY, timeoutSeconds: 900 }, unavoidable: undefined, isTied: () => false }

it.each<[string, string, PodRecord, Partial<DrainPolicy>]>([
  ['runs to its end', 'wait', BUILD, {}],
  ['has finished', 'evict', { ...BUILD, phase: 'Succeeded' }, {}],
  ['the spec gives up', 'evict', BUILD, { barePods: 'evict' }],
  ['has a protected emptyDir', 'refuse', { ...BUILD, emptyDir: true }, { emptyDir: 'refuse' }],
  ['never ends', 'refuse', aPod({ controller: null }), {}],
])('a pod without a controller that %s: %s', (_, kind, pod, policy) => {
  expect(podVerdict(pod, { ...DRAIN_POLICY, ...policy }, FACTS).kind).toBe(kind)
})

it.each([
  ['keeps later pods waiting while there is time', true, 1],
  ['keeps no pod waiting shortly before the event of a notice', false, 0],
])('a running build %s', (_, hasTime, awaited) => {
  const left = sortPods([BUILD, aPod()], DRAIN_POLICY, FACTS)
  const ties = { tiedPods: undefined, isTied: () => false, goesLast: () => false }

  const phase = phaseOf(left, { ...ties, order: DRAIN_POLICY.order, isEarly: false, mayWait: () => hasTime })

  expect(phase).toHaveProperty('left.wait.length', awaited)
})

it.each<[string, Partial<PodRecord>, RegExp]>([
  ['is within its grace period', { terminating: true, overdueSeconds: 0, graceSeconds: 3_600 }, /timeout to 4500s/],
  ['is stuck after its grace period', { terminating: true, overdueSeconds: 60, graceSeconds: 30 }, /^$/],
  ['runs a build', BUILD, /can finish.*--accept-data-loss shop\/web-1/],
])('the remedies for a pod that %s', (_, pod, expected) => {
  const { remedies } = drainAdvice(
    { ...DRAIN, standings: [{ pod: aPod(pod), standing: { kind: 'waits', why: '' } }] },
    [],
  )

  expect(sayRemedies(remedies)).toMatch(expected)
})

it.each([
  ["2 node(s) didn't match pod topology spread constraints", /^Set nodeTaintsPolicy: Honor.*"minAvailable":4/],
  ['2 Insufficient cpu', /^Add or uncordon a node.*"minAvailable":4/],
  ["2 node(s) didn't match pod topology spread constraints (missing required label)", /^Add or uncordon a node/],
])('a pod that the cordon keeps Pending is not called broken: %s', (cause, expected) => {
  const counts = { expectedPods: 6, currentHealthy: 5, desiredHealthy: 5, minAvailable: 5, disruptionsAllowed: 0 }
  const budget: BudgetRecord = { namespace: 'shop', name: 'web', selector: null, ...counts }
  const whyNotReady = `Unschedulable: 0/3 nodes are available: 1 node(s) were unschedulable, ${cause}`
  const standing: Standing = { kind: 'held', budget: 'shop/web', why: '' }
  const unready = [aPod({ nodeName: null, ready: false, whyNotReady })]

  const { remedies } = drainAdvice({ ...DRAIN, standings: [{ pod: aPod(), standing }] }, [
    { budget, unready, siblings: [] },
  ])

  expect(sayRemedies(remedies)).toMatch(expected)
  expect(sayRemedies(remedies)).not.toMatch(/fix the pods/i)
})

it.each([
  ['criticalLast', 'later', false, 'end'],
  ['criticalLast', undefined, true, 'keep'],
  ['criticalLast', undefined, false, 'evict'],
  ['together', 'later', false, 'evict'],
  ['together', undefined, true, 'evict'],
] as const)('only a tied pod is left (order: %s, second drain: %s, early: %s): %s', (by, tiedPods, isEarly, kind) => {
  const left = sortPods([aPod()], DRAIN_POLICY, FACTS)
  const ties = { tiedPods, isTied: () => true, goesLast: () => true }

  expect(phaseOf(left, { ...ties, order: { by }, isEarly, mayWait: () => true }).kind).toBe(kind)
})
