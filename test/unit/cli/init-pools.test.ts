import { randomUUID } from 'node:crypto'
import { expect, it } from 'vitest'
import { parse } from 'yaml'
import { membership } from '../../../src/core/cluster/membership.ts'
import type { Machine } from '../../../src/core/model/machine.ts'
import type { NodeRecord } from '../../../src/core/model/node.ts'
import { NO_SETTINGS } from '../../../src/core/model/pool.ts'
import { unavailableClamp } from '../../../src/core/pools/budget.ts'
import { hostsAtOnce } from '../../../src/core/strategies/services/serial.ts'
import { specText } from '../../../src/local/init/spec-text.ts'
import { surveyPools } from '../../../src/local/init/survey-pools.ts'
import { asSshHosts } from '../../../src/providers/ssh/recognize.ts'
import { parseRollout } from '../../../src/spec/parse.ts'
import { aMachine, aNode, aRecord } from '../../support/builders.ts'

/** Null stands for a node of another platform. */
type Nodes = Record<string, [Partial<Machine> | null, Partial<NodeRecord>?]>

const LARGE = { offering: 'large' }
const CONTROL = { controlPlane: true }
const inSet = (id: string, more = {}): Partial<Machine> => ({
  group: { id, updatesBy: 'replace', behind: [] },
  ...more,
})
const labelled = (pool: string, more = {}) => ({ labels: { pool }, ...more })
const named = (...names: string[]) => ({ kind: 'machines', names }) as const

function survey(given: Nodes, record = aRecord()) {
  const all = Object.entries(given)
  const machines = all.flatMap(([name, [machine]]) => (machine ? aMachine(name, machine) : []))
  const { pools, warnings } = surveyPools(
    record,
    all.map(([name, [, node]]) => aNode(name, node)),
    machines,
  )
  const said = pools.map(
    ({ isSuggestion, name, select, machines }) =>
      `${isSuggestion ? '# ' : ''}${name} by ${select.kind}: ${machines.map((one) => one.name)}`,
  )
  return { said, warnings }
}

it.each<[string, Nodes, string[], RegExp?]>([
  ['one size', { a: [{}], b: [{}], c: [{}, CONTROL] }, ['worker by rest: a,b', '# control by controlPlaneRole: c']],
  ['two sizes', { a: [{}], b: [LARGE], c: [{}] }, ['worker-pool-1 by machines: b', 'worker by rest: a,c']],
  [
    'two architectures',
    { a: [{}], b: [{}, { labels: { 'kubernetes.io/arch': 'arm64' } }] },
    ['worker by rest: a', 'worker-pool-2 by machines: b'],
  ],
  [
    'two sizes of control nodes',
    { a: [LARGE, CONTROL], b: [{}, CONTROL] },
    ['control-pool-1 by machines: a', 'control-pool-2 by machines: b'],
  ],
  [
    'a label that holds the id of each machine',
    { a: [LARGE, { labels: { owner: randomUUID() } }], b: [{}, { labels: { owner: randomUUID() } }] },
    ['worker by rest: a', 'worker-pool-2 by machines: b'],
  ],
  ['no cloud controller', { a: [null, { providerId: 'k3s://a' }] }, ['worker by rest: '], /cloud controller/],
  ['an etcd node', { a: [{}], e: [{}, { etcdRole: true }] }, ['worker by rest: a', '# etcd by machines: e']],
  ['a scale set in the middle of a change', { a: [inSet('x')], b: [inSet('x', LARGE)] }, ['worker by rest: a,b']],
  [
    'scale sets with two sizes',
    { a: [inSet('x', LARGE)], b: [inSet('y')] },
    ['worker-pool-1 by machines: a', 'worker-pool-2 by machines: b'],
  ],
  [
    'a label that a control node shares',
    { a: [{}, labelled('x')], b: [{}, labelled('y')], c: [{}, labelled('y', CONTROL)] },
    ['x by labels: a', 'y by machines: b', '# control by controlPlaneRole: c'],
  ],
  ['a node of another platform', { a: [{}], b: [null] }, ['worker by machines: a'], /leaves out .*: b /],
  ['only such worker nodes', { b: [null], c: [{}, CONTROL] }, ['control by controlPlaneRole: c'], /leaves out .*: b /],
  ['a login that sees no machine', { a: [null] }, ['worker by rest: '], /has no machine at the provider/],
])('init writes the pools of a cluster with %s', (_, nodes, said, warning) => {
  expect(survey(nodes)).toEqual({ said, warnings: warning ? [expect.stringMatching(warning)] : [] })
})

it('init keeps the pools of earlier rollouts, and names the nodes that they miss', () => {
  const pools = { old: { type: 'worker', select: named('a', 'b'), settings: NO_SETTINGS } } as const

  expect(survey({ a: [{}], b: [LARGE], c: [{}] }, { ...aRecord(), pools, poolOrder: ['old'] })).toEqual({
    said: ['old by machines: a,b'],
    warnings: [expect.stringContaining('leave out c.')],
  })
})

it.each<[string, string, Machine[], number]>([
  ['takes a scale set in any spelling', 'Web', [aMachine('a', inSet('web'))], 0],
  ['refuses one instance of a scale set', 'a', [aMachine('a', inSet('web'))], 1],
  [
    'leaves a stopped namesake alone',
    'a',
    [aMachine('a'), aMachine('b', { name: 'a', power: 'stopped', mayBeForeign: true })],
    0,
  ],
])('a list of worker machines %s', (_, name, machines, count) => {
  const { members, problems } = membership(
    [{ name: 'web', type: 'worker', select: named(name) }],
    [aNode('a')],
    machines,
  )

  expect([members.length, problems.length]).toEqual([1, count])
})

const namesUpTo = (count: number): string[] => Array.from({ length: count }, (_, at) => `w-${at + 1}`)

/** Returns how many nodes of each pool may change at a time with the spec from init, after the pools have grown. */
function atOnceByInit(sizes: readonly number[], growth = 1): number[] {
  const offerings = sizes.flatMap((size, at) => Array<string>(size).fill(`size-${at}`))
  const machines = namesUpTo(offerings.length).map((name, at) => aMachine(name, { offering: offerings[at] as string }))
  const nodes = machines.map(({ name }) => aNode(name))
  const text = specText({
    ...{ cluster: 'lab', kubernetes: { context: 'lab' }, pools: surveyPools(aRecord(), nodes, machines).pools },
    machines: { provider: 'simulated', options: { url: 'http://unused.invalid', cluster: 'lab' }, advice: [] },
    ...{ mayStartFirst: true, hasOneControlNode: false, lacksSettings: false, warnings: [] },
  })
  const spec = parseRollout(parse(text))
  const pools = spec.ok ? spec.value.pools : []
  return sizes.map((size, at) => {
    const pool = pools.find(({ asked }) => asked.offerings?.includes(`size-${at}`))
    return pool ? unavailableClamp(pool.maxUnavailable, Math.round(size * growth)).count : 0
  })
}

it('init rounds a tenth of the nodes to the nearest node, for VMs and over SSH', () => {
  for (let size = 2; size <= 114; size++) {
    const { serial_nodes } = asSshHosts(
      namesUpTo(size).map((name) => aNode(name)),
      [],
    ).options
    const ofHosts = hostsAtOnce('worker', size, 0, [String(serial_nodes)]).count
    const tenth = Math.max(1, Math.round(size / 10))

    expect([size, ...atOnceByInit([size]), ofHosts]).toEqual([size, tenth, tenth])
  }
})

it.each<[string, number[], number, number[]]>([
  ['a pool that loses three nodes', [18], 15 / 18, [2]],
  ['a pool that shrinks to a third', [18], 1 / 3, [1]],
  ['a pool that doubles', [18], 2, [5]],
  ['a very large pool', [996], 1, [99]],
  ['two pools', [9, 9], 1, [2, 2]],
  ['a small pool beside a large one', [15, 3], 1, [2, 1]],
])('the limit from init suits %s', (_, sizes, growth, atOnce) => {
  expect(atOnceByInit(sizes, growth)).toEqual(atOnce)
})
