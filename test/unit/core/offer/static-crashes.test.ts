import { expect, it } from 'vitest'
import type { Crash, PodRecord } from '../../../../src/core/model/pods.ts'
import { offerOf } from '../../../../src/core/offer/offer-of-node.ts'
import { crashingStaticPods } from '../../../../src/core/offer/static-crashes.ts'
import { timingOf } from '../../../../src/core/workloads/pod-health.ts'
import { DEFAULT_POLICY } from '../../../../src/core/workloads/workload.ts'
import { aMachine, aNode, aPod } from '../../../support/builders.ts'

/** The change opened 1,000 s ago. */
const WATCH = { ...timingOf(DEFAULT_POLICY), nowMs: 1_000_000 }
const crashed = (crash: Partial<Crash>): PodRecord =>
  aPod({
    name: 'vip-w-1',
    mirror: true,
    ageSeconds: 900,
    crash: { count: 3, ranSeconds: 10, upSeconds: 5, beganSeconds: 900, ...crash },
  })

it.each<[string, Partial<Crash>, number]>([
  ['is Ready between two crashes', {}, 1],
  ['crashes every four minutes', { ranSeconds: 240, upSeconds: 200 }, 1],
  ['crashed during its boot, and has run since', { upSeconds: 50 }, 0],
  ['ended with the shutdown of its node', { ranSeconds: 200, beganSeconds: 1_100 }, 0],
  ['lost its API server after a long run', { ranSeconds: 500 }, 0],
  [
    'lost its API server early, and has run for less than workloads.timeout since',
    { ranSeconds: 300, upSeconds: 490 },
    0,
  ],
])('CKS-18 judges a static pod that %s', (_, crash, faults) => {
  expect(crashingStaticPods(['shop/vip'], [crashed(crash)], 0, WATCH)).toHaveLength(faults)
})

it.each([
  ['has just restarted', 2, ['shop/vip']],
  ['has long been in a crash loop', 40, []],
])('decides whether a node must offer a static pod that %s before the change', (_, count, offered) => {
  const running = { atMs: 0, pods: [crashed({ count })], daemonSets: new Map(), policy: DEFAULT_POLICY }

  expect(offerOf(aNode('w-1'), aMachine('w-1'), running).staticPods).toEqual(offered)
})
