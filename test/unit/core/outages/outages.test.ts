import { expect, it } from 'vitest'
import { impact } from '../../../../src/core/findings/effects.ts'
import type { PodRecord } from '../../../../src/core/model/pods.ts'
import { applicationLines } from '../../../../src/core/outages/application-lines.ts'
import { OutageLog } from '../../../../src/core/outages/outage-log.ts'
import {
  newsAfter,
  type OutageSums,
  outagesOf,
  withAccidents,
  withNews,
} from '../../../../src/core/outages/outage-sums.ts'
import { aPod } from '../../../support/builders.ts'

const READY = { ready: true }
const STARTS = { ready: false }
const DELETED = { ready: true, terminating: true }
const EVICTED = { ...DELETED, isEvicted: true } as const
type Events = Record<number, Partial<PodRecord> | 'gone' | 'report' | 'gap' | 'list'>

/** Follows the one pod of a workload, by seconds, and reports at 1,000 s. */
function follow(events: Events, kind = 'StatefulSet') {
  const podWith = (state: Partial<PodRecord>) =>
    aPod({ namespace: 'shop', controller: { apiVersion: 'apps/v1', kind, name: 'db' }, ...state })
  const log = new OutageLog()
  let pod: PodRecord | undefined = podWith(READY)
  let sums: OutageSums = { cursor: { firstMs: 0, lastMs: 0 }, isPartial: false, workloads: [] }
  for (const [at, event] of Object.entries<Events[number]>({ 0: 'list', ...events, 1000: 'report' })) {
    const ms = Number(at) * 1000
    if (event === 'list') log.resume(pod ? [pod] : [], ms)
    else if (event === 'gap') log.interrupt(ms)
    else if (event === 'report') sums = withNews(sums, newsAfter(log.read(ms), sums.cursor, null), [])
    else {
      const next = event === 'gone' ? undefined : podWith(event)
      log.note(pod, next, ms)
      pod = next
    }
  }
  return outagesOf(sums)
}

it.each<[string, Events, number[]]>([
  ['an eviction', { 10: EVICTED, 20: 'gone', 21: STARTS, 30: READY }, [20]],
  ['two outages around a report', { 10: STARTS, 15: 'report', 20: READY, 30: STARTS, 35: READY }, [15]],
  ['an update around a report', { 10: DELETED, 15: 'report', 40: 'gone', 41: STARTS, 50: READY }, [40]],
  ['an evicted pod without a successor', { 10: EVICTED, 20: 'gone' }, [990]],
  ['a scaling to 0', { 10: DELETED, 40: 'gone' }, []],
  ['a scaling to 0 and back', { 10: DELETED, 40: 'gone', 500: STARTS, 600: READY }, []],
  ['an outage until a scaling to 0', { 10: STARTS, 50: { ...STARTS, terminating: true }, 60: 'gone' }, [40]],
])('times %s', (_, events, seconds) => {
  const { workloads, isPartial } = follow(events)

  expect([workloads.map((one) => one.seconds), isPartial]).toEqual([seconds, undefined])
})

it('counts a DaemonSet without a Ready pod, whose outage may have begun earlier', () => {
  const outages = follow({ 10: STARTS, 30: READY }, 'DaemonSet')

  expect(applicationLines({ outages })).toEqual(['Down unexpectedly: shop/db (at least 20s)'])
})

it('counts an outage that begins and ends in the same second, once', () => {
  const pod = aPod({ namespace: 'shop', controller: { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db' } })
  const log = new OutageLog()
  log.resume([pod], 0)
  log.note(pod, { ...pod, ...EVICTED }, 5_000)
  log.note({ ...pod, ...EVICTED }, pod, 5_000)
  const first = withNews(undefined, newsAfter(log.read(5_000), { firstMs: 0, lastMs: 5_000 }, null), [])
  const outages = outagesOf(withNews(first, newsAfter(log.read(9_000), first.cursor, null), []))

  expect([outages.count, applicationLines({ outages })]).toEqual([1, ['Down unexpectedly: shop/db (a moment)']])
})

it('says "at least" after a gap in the watch, and does not count that gap', () => {
  const outages = follow({ 10: STARTS, 20: 'gap', 30: READY, 100: 'list' })

  expect(applicationLines({ outages })[0]).toBe('Down unexpectedly: shop/db (at least 10s)')
})

it('stays small for 5,000 outages, and does not guess what a shortened plan has named', () => {
  const workloads = Array.from({ length: 5_000 }, (_, at) => ({
    workload: `Deployment a/${at}`,
    seconds: at,
    isStillDown: false,
  }))
  const plan = [{ ...impact('workloadDown', 'Deployment a/4999', ''), omitted: 4_999 }]
  const sums = withNews(undefined, { cursor: { firstMs: 0, lastMs: 0 }, isPartial: false, workloads }, plan)

  expect(outagesOf(sums)).toMatchObject({ count: 1_000, unplanned: 0, isPartial: true, workloads: { length: 100 } })
  expect(sums.workloads.slice(0, 2).map(({ isPlanned }) => isPlanned)).toEqual([true, null])
})

it('ends the outage of an evicted worker that still terminates when its owner scales to 0', () => {
  const controller = { apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'worker' }
  const [old, next] = [aPod({ uid: 'old', controller }), aPod({ uid: 'next', controller, ...STARTS })]
  const [evicted, log] = [{ ...old, ...EVICTED }, new OutageLog()]
  log.resume([old], 0)
  log.note(old, evicted, 10_000)
  log.note(undefined, next, 11_000)
  log.note(next, undefined, 20_000)
  log.note(evicted, undefined, 60_000)

  expect(log.read(100_000).spans).toMatchObject([{ fromMs: 10_000, toMs: 20_000, isOpen: false }])
})

it('calls a workload down only if its controller still wants a pod', () => {
  const workloads = [{ workload: 'StatefulSet shop/db', seconds: 9, isPlanned: true, isStillDown: true }]
  const sums = { cursor: { firstMs: 0, lastMs: 0 }, isPartial: false, workloads }

  expect(withAccidents(sums, { others: 'up' }, false).workloads).toMatchObject([{ isStillDown: false }])
  expect(withAccidents(sums, {}, false).workloads).toMatchObject([{ isStillDown: true }])
})
