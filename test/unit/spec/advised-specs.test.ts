import { describe, expect, it } from 'vitest'
import { unaskedShrinking } from '../../../src/core/capacity/smaller-nodes.ts'
import { rolesIn } from '../../../src/core/cluster/drain-roles.ts'
import { forEndingPods } from '../../../src/core/drain/slow-pods.ts'
import { withFields } from '../../../src/core/findings/further-fields.ts'
import type { Remedy } from '../../../src/core/findings/remedy.ts'
import { nodesDuring } from '../../../src/core/forecast/future-nodes.ts'
import { SAME_SIZE } from '../../../src/core/forecast/impact-facts.ts'
import { homelessRefusals } from '../../../src/core/forecast/other-places.ts'
import { tryDrains } from '../../../src/core/forecast/trial.ts'
import { parseSelector } from '../../../src/core/model/label-selector.ts'
import type { NodeDrain } from '../../../src/core/model/node-drain.ts'
import type { LabelSelector, PodRecord } from '../../../src/core/model/pods.ts'
import type { RolloutSpec } from '../../../src/core/model/spec.ts'
import { waysToLose } from '../../../src/core/offer/losses.ts'
import { WITHOUT_TEST } from '../../../src/core/offer/test-image.ts'
import { remediesForLast } from '../../../src/core/remedies/for-nodes.ts'
import { DEFAULT_POLICY } from '../../../src/core/workloads/workload.ts'
import { parseRollout } from '../../../src/spec/parse.ts'
import { aNode, aPod, aWorker, FAILED } from '../../support/builders.ts'
import { withoutPauses } from '../../support/without-pauses.ts'
import { problemsOf, type Request, request, specOf } from './requests.ts'

const TIGHT = {
  drain: { timeout: '5m', loadBalancerSettle: '299s' },
  changeReserve: '1m',
  batchTimeout: '6m',
  workloads: { timeout: '1s' },
}
const HOST = 'kubernetes.io/hostname'
const JOB = { runsToEnd: true, controller: null } as const

function ofEachJob({ drain }: RolloutSpec): Remedy[] {
  const pods = [
    aPod({ name: 'slow', terminating: true, overdueSeconds: 0, graceSeconds: 7_200 }),
    aPod({ name: 'stuck', terminating: true, overdueSeconds: 7_200 }),
    aPod({ name: 'job', ...JOB }),
  ]
  return [...forEndingPods(pods, drain), ...waysToLose([{ name: 'example.com/gpu' }]), WITHOUT_TEST]
}

function ofResize(): Remedy[] {
  const size = (cpu: number) => ({ offering: `${cpu}cpu`, cpu, memoryMiB: 8_192 })
  const shrinking = unaskedShrinking([
    { pool: 'worker', node: aNode('w-1'), from: size(4), to: size(2), fallbacks: [] },
  ])
  const others = [aWorker('w-2', { node: { ready: 'notReady', marks: FAILED } })]
  return [...(shrinking.remedies ?? []), ...remediesForLast({ member: aWorker('w-1'), others, why: '' })]
}

/** Two pods can run only on the old nodes, and a third fits nowhere. */
function ofDrain(drain: NodeDrain, { drain: policy }: RolloutSpec): Remedy[] {
  const nodes = ['old', 'old', 'new'].map((pool, at) =>
    aNode(`w-${at + 1}`, { labels: { pool, [HOST]: `w-${at + 1}` } }),
  )
  const tiedTo = (nodeName: string): Partial<PodRecord> => ({
    nodeName,
    nodeTerms: [parseSelector(`${HOST}=${nodeName}`) as LabelSelector],
  })
  const large = { requests: { cpu: 1_000, memoryMiB: 0 } }
  const pods = [tiedTo('w-1'), tiedTo('w-2'), large].map((more, at) =>
    aPod({ name: `web-${at}`, uid: `${at}`, ...more }),
  )
  const drains = new Map(rolesIn(nodes, drain).sources.map(({ name }) => [name, SAME_SIZE]))
  const rules = { policy, workloads: DEFAULT_POLICY, daemonSets: new Set<string>(), silentSeconds: 0, budgets: [] }
  const facts = { ...rules, drain, drains, nodes: nodesDuring(drain, nodes), pods }
  return homelessRefusals(facts, withoutPauses(tryDrains(facts))).flatMap(({ remedies = [] }) => remedies)
}

describe.each<[string, Request]>([
  ['a resize', { rollout: true }],
  ['a reboot of named nodes', { rollout: true, reboot: true, nodes: ['w-1'], skipNodes: ['w-3'] }],
  ['a drain', { drainNodes: { selector: 'pool=old' } }],
  ['a drain with an autoscaler', { drainNodes: { selector: 'pool=old', autoscaler: true } }],
  ['a move', { drainNodes: { selector: 'pool=old', to: 'pool=new' } }],
])('the spec of %s with tight limits stays valid after the advice', (_, job) => {
  const written = request({ ...TIGHT, ...job })
  const spec = specOf(written)
  const remedies = [...ofEachJob(spec), ...(spec.job?.drain ? ofDrain(spec.job.drain, spec) : ofResize())]

  it.each(remedies.flatMap((remedy) => (remedy.spec ? [remedy.spec] : [])))('%j', (fields) => {
    expect(problemsOf(parseRollout(withFields(written, fields)))).toEqual([])
  })
})

it('CKS-19 leaves a longer drain its changeReserve, and keeps a batchTimeout that suffices', () => {
  const secondsWith = (timeout: string): number => specOf(request({ ...TIGHT, drain: { timeout } })).limits.batchSeconds

  expect([secondsWith('5m'), secondsWith('1h')]).toEqual([360, 3_600 + 60 + 300])
})
