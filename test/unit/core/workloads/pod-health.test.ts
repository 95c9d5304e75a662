import { expect, it } from 'vitest'
import {
  type Health,
  healthOf,
  isAvailable,
  isCreatedSince,
  isStarting,
  mayCrashAgain,
  type Standard,
  timingOf,
  warmUpOf,
} from '../../../../src/core/workloads/pod-health.ts'
import { aPod } from '../../../support/builders.ts'
import { AROUND, type Pod, UNPROBED } from './situations.ts'

it.each<[string, number, number, number, boolean]>([
  ['once, after five minutes', 1, 300, 310, true],
  ['once, after six minutes', 1, 360, 370, false],
  ['twice, each time after six minutes', 2, 360, 730, false],
  ['three times, each time after six minutes', 3, 360, 1_100, true],
  ['three times in a week, the last time after six minutes', 3, 360, 604_800, false],
])('whether a pod may be in a crash loop if it has crashed %s', (_, count, ranSeconds, ageSeconds, may) => {
  expect(mayCrashAgain(aPod({ ageSeconds, crash: { count, ranSeconds, upSeconds: 5 } }), AROUND)).toBe(may)
})

it.each<[string, Pod, boolean]>([
  ['has been creating its container for 299 s', { ageSeconds: 299, whyNotReady: 'ContainerCreating' }, true],
  ['has had half of the time limit', { ageSeconds: 300 }, false],
  ['is within its grace period', { terminating: true, overdueSeconds: 0 }, true],
  ['has outlasted that by half of the time limit', { terminating: true, overdueSeconds: 300 }, false],
])('whether an unready pod is on its way if it %s', (_, pod, isOnItsWay) => {
  expect(isStarting(aPod({ ready: false, ...pod }), timingOf({ timeoutSeconds: 600 }))).toBe(isOnItsWay)
})

it.each<[string, Pod, number, boolean]>([
  ['a replica with a probe', { readySeconds: 0 }, 2, true],
  ['a replica with data and without a probe', UNPROBED, 2, false],
  ['such a pod without a twin', UNPROBED, 1, true],
])('whether %s is back as soon as it is Ready', (_, pod, wanted, back) => {
  const warmUpSeconds = warmUpOf(aPod(pod), { wanted, minReadySeconds: 0 }, AROUND)

  expect(isAvailable(aPod(pod), { ...AROUND, warmUpSeconds })).toBe(back)
})

const crashed = (count: number) => ({ readySeconds: 100, crash: { count, ranSeconds: 200, upSeconds: 100 } })

it.each<[Health, string, Pod, Partial<Standard>]>([
  ['failing', 'has had its time', { ready: false, ageSeconds: 300 }, {}],
  ['failing', 'is Ready in a crash loop', crashed(2), { mostSeconds: 60 }],
  ['failing', 'stays sealed in Vault', { ageSeconds: 300, labels: { 'vault-sealed': 'true' } }, {}],
  ['starting', 'is still sealed in OpenBao', { ageSeconds: 40, labels: { 'openbao-sealed': 'true' } }, {}],
  ['proven', 'is unsealed', { readySeconds: 31, labels: { 'openbao-sealed': 'false' } }, {}],
  ['starting', 'is new', { ready: false, ageSeconds: 5 }, {}],
  ['starting', 'warms up', { readySeconds: 40 }, { warmUpSeconds: 41 }],
  ['available', 'has crashed once', crashed(1), {}],
  ['steady', 'has just become Ready', { readySeconds: 30 }, {}],
  ['steady', 'needs a longer proof', { readySeconds: 31 }, { provenSeconds: 600 }],
  ['proven', 'has stayed Ready', { readySeconds: 31 }, {}],
  ['proven', 'has outlasted a short watch', crashed(1), { mostSeconds: 60 }],
])('a pod is %s if it %s', (health, _, pod, standard) => {
  expect(healthOf(aPod(pod), { ...AROUND, ...standard })).toBe(health)
})

it.each([
  [61, true],
  [62, false],
])('whether a pod of %i s, rounded by Kubernetes, can come from an eviction a minute ago', (ageSeconds, can) => {
  expect(isCreatedSince(aPod({ ageSeconds }), 540_000, 600_000)).toBe(can)
})
