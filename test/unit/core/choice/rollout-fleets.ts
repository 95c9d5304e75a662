import * as fc from 'fast-check'
import { type NextBatch, nextBatch } from '../../../../src/core/choice/next-batch.ts'
import type { RolloutFacts } from '../../../../src/core/choice/work.ts'
import {
  type Batch,
  type BatchNode,
  type Position,
  type RunningNode,
  START_POSITION,
} from '../../../../src/core/model/batch.ts'
import type { Marks } from '../../../../src/core/model/marks.ts'
import { NO_MARKS } from '../../../../src/core/model/marks.ts'
import type { Member } from '../../../../src/core/model/member.ts'
import { nameOf } from '../../../../src/core/model/member.ts'
import type { NodeRecord } from '../../../../src/core/model/node.ts'
import type { MaxUnavailable, PoolSettings } from '../../../../src/core/model/pool.ts'
import type { EffectivePool } from '../../../../src/core/pools/settings.ts'
import {
  ACTING,
  aControl,
  aGroup,
  aNode,
  anAttempt,
  anEtcd,
  aPool,
  aWorker,
  FAILURE,
  LARGE,
  QUARANTINE,
  someMarks,
  someSettings,
  withNeed,
} from '../../../support/builders.ts'

const SETTINGS: fc.Arbitrary<PoolSettings> = fc.constantFrom(
  LARGE,
  LARGE,
  someSettings({ offerings: ['large', 'huge'], rootDiskGiB: 80 }),
  someSettings({ affinityGroups: ['near', 'far'] }),
  someSettings({ rootDiskGiB: 80 }),
  someSettings({}),
)

const MAX_UNAVAILABLE: fc.Arbitrary<MaxUnavailable> = fc.oneof(
  fc.record({ count: fc.integer({ min: 1, max: 80 }) }),
  fc.record({ percent: fc.integer({ min: 1, max: 100 }) }),
)

const MARKS: fc.Arbitrary<Marks> = fc.oneof(
  { weight: 6, arbitrary: fc.constant(NO_MARKS) },
  {
    weight: 3,
    arbitrary: fc
      .tuple(fc.constantFrom('b1', null), fc.boolean(), fc.boolean(), fc.boolean(), fc.boolean())
      .map(([before, byUs, acting, failed, quarantined]) =>
        someMarks({
          bootId: byUs ? (before ?? 'none') : null,
          attempt: anAttempt({ bootId: before }),
          acting: acting ? ACTING : null,
          failure: failed ? FAILURE : null,
          quarantine: quarantined ? QUARANTINE : null,
        }),
      ),
  },
  { weight: 1, arbitrary: fc.constant(someMarks({ unreadable: ['noderoll.io/attempt'] })) },
)

const NODE: fc.Arbitrary<Partial<NodeRecord>> = fc
  .record({
    marks: MARKS,
    ready: fc.constantFrom('ready', 'ready', 'ready', 'notReady', 'unknown'),
    bootId: fc.constantFrom('b1', 'b1', 'b2', null),
    cordoned: fc.constantFrom(false, false, false, true),
  })
  .map(({ cordoned, ...node }) => ({ ...node, unschedulable: cordoned || node.marks.bootId !== null }))

const MACHINE = fc.record({
  power: fc.constantFrom('running', 'running', 'running', 'running', 'stopped'),
  offering: fc.constantFrom('small', 'small', 'large', 'huge'),
  rootDiskGiB: fc.constantFrom(50, 80, 100, null),
  affinityGroups: fc.constantFrom([], [aGroup('near'), aGroup('far')], [aGroup('host-7', true)]),
})

interface Fleet {
  readonly facts: RolloutFacts
  readonly position: Position
}

function poolOf(name: string, make: typeof aWorker, most: number): fc.Arbitrary<[EffectivePool, Member[]]> {
  return fc
    .tuple(SETTINGS, MAX_UNAVAILABLE, fc.array(fc.tuple(MACHINE, NODE), { maxLength: most }))
    .map(([settings, maxUnavailable, drawn]) => {
      const members = drawn.map(([machine, node], index) =>
        make(`${name}-${index + 1}`, { pool: name, machine, ...(make === anEtcd ? {} : { node }) }),
      )
      const type = make === anEtcd ? 'etcd' : make === aControl ? 'control' : 'worker'
      return [aPool(name, { type, settings, maxUnavailable }), members]
    })
}

/** Generates random fleets with pools of every type. Some pools are empty, and the order of the pools varies. */
export const FLEET: fc.Arbitrary<Fleet> = fc
  .tuple(
    fc.oneof(fc.constant(null), poolOf('etcd', anEtcd, 5)),
    poolOf('control', aControl, 5),
    poolOf('blue', aWorker, 12),
    poolOf('green', aWorker, 6),
    poolOf('big', aWorker, 65),
  )
  .chain((pools) => {
    const drawn = pools.filter((pool) => pool !== null)
    const members = drawn.flatMap(([, found]) => found)
    return fc.record({
      pools: fc.shuffledSubarray(
        drawn.map(([pool]) => pool),
        { minLength: drawn.length },
      ),
      members: fc.shuffledSubarray(members, { minLength: members.length }),
      outsiders: fc.constantFrom([], [], [aNode('o-1', { controlPlane: true }), aNode('o-2', { controlPlane: true })]),
      skippedPools: fc.constantFrom<Record<string, string>[]>({}, {}, {}, { blue: 'stored disk' }, { control: 'x' }),
      startStopped: fc.boolean(),
      only: fc.constantFrom<RolloutFacts['only'][]>(undefined, undefined, ['control'], ['blue', 'etcd']),
      goLast: fc.subarray(members.map(nameOf), { maxLength: Math.min(2, members.length) }),
    })
  })
  .map((facts) => ({
    facts: { ...facts, members: facts.members.map((member) => withNeed(member, facts.pools)) },
    position: START_POSITION,
  }))

export const RUNS = { numRuns: 200 }

/** Returns the expected state of the cluster after a successful batch (K3, CKS-17, CKS-18). */
function carryOut(facts: RolloutFacts, batch: Batch): RolloutFacts {
  const jobs = new Map(batch.nodes.map((node) => [node.machineId, node]))
  return {
    ...facts,
    members: facts.members.map((member) => {
      const job = jobs.get(member.machine.id)
      return job === undefined ? member : withNeed(rolled(member, job), facts.pools)
    }),
  }
}

function rolled(member: Member, { wants, how }: BatchNode): Member {
  const { machine, node } = member
  const offering = wants.offerings?.includes(machine.offering) === false ? wants.offerings[0] : null
  const dedicated = machine.affinityGroups.filter((group) => group.explicitDedication)
  return {
    ...member,
    machine: {
      ...machine,
      power: 'running',
      offering: offering ?? machine.offering,
      rootDiskGiB:
        wants.rootDiskGiB !== null && machine.rootDiskGiB !== null && machine.rootDiskGiB < wants.rootDiskGiB
          ? wants.rootDiskGiB
          : machine.rootDiskGiB,
      affinityGroups: wants.affinityGroups?.length
        ? [...dedicated, ...wants.affinityGroups.map((name) => aGroup(name))]
        : machine.affinityGroups,
    },
    node: node && {
      ...node,
      ready: 'ready',
      unschedulable: node.marks.bootId === null && node.unschedulable,
      bootId: how === 'return' ? node.bootId : 'b3',
      marks: NO_MARKS,
    },
  }
}

interface Step {
  readonly facts: RolloutFacts
  readonly batch: Batch
  readonly skipped: ReadonlySet<string>
}

/**
 * Simulates a rollout without failures. Returns each batch, and the state of the cluster when noderoll chose the batch.
 */
export function rollOut({ facts, position }: Fleet): { steps: Step[]; end: RolloutFacts; last: NextBatch } {
  const steps: Step[] = []
  let now = facts
  for (;;) {
    const next = nextBatch(now, position)
    // If there are more batches than machines, noderoll rolled a node twice. Stop, because the loop might never end.
    if (next.kind !== 'batch' || steps.length > facts.members.length) return { steps, end: now, last: next }
    steps.push({
      facts: now,
      batch: next.batch,
      skipped: new Set(next.view.skipped.map((skip) => skip.name)),
    })
    now = carryOut(now, next.batch)
  }
}

interface OverlappingStep extends Step {
  /** The nodes of earlier batches that noderoll was still rolling when it chose this batch. */
  readonly running: readonly BatchNode[]
}

/**
 * Simulates a rollout that starts the next batch before all nodes of earlier batches are finished. The random numbers
 * in `ends` select the node that is finished next.
 */
export function rollOverlapping({ facts, position }: Fleet, ends: readonly number[]) {
  const steps: OverlappingStep[] = []
  let now = facts
  let running: BatchNode[] = []
  for (let turn = 0; turn <= 4 * facts.members.length; turn++) {
    const next = nextBatch({ ...now, running: running.map(asRunning) }, position)
    if (next.kind === 'batch') {
      const skipped = new Set(next.view.skipped.map((skip) => skip.name))
      steps.push({ facts: now, batch: next.batch, running, skipped })
      running = [...running, ...next.batch.nodes]
    } else if (running.length === 0) return { steps, last: next }
    const index = (ends[turn % ends.length] ?? 0) % running.length
    const [ended] = running.slice(index)
    // If the next batch must wait for all nodes that noderoll is rolling, finish all of them now.
    const isAlone = next.kind === 'full' ? next.until === 'allEnd' : next.kind === 'batch' && !next.batch.overlaps
    const done = isAlone ? running : running.filter((node) => node === ended)
    now = carryOut(now, { pool: '', type: 'worker', recovery: false, nodes: done })
    running = running.filter((node) => !done.includes(node))
  }
  return { steps, last: null }
}

function asRunning({ machineId, node, pool }: BatchNode): RunningNode {
  return { machineId, node, pool, isDraining: false }
}

export function memberOf(facts: RolloutFacts, { machineId }: BatchNode): Member | undefined {
  return facts.members.find((member) => member.machine.id === machineId)
}

export function isDown({ machine, node }: Member): boolean {
  return machine.power !== 'running' || node === null || node.ready !== 'ready' || node.unschedulable
}

export function clampOf(facts: RolloutFacts, pool: string): number {
  const workers = facts.members.filter((member) => member.pool === pool).length
  const max = facts.pools.find((one) => one.name === pool)?.maxUnavailable ?? { count: 1 }
  const asked = 'count' in max ? max.count : Math.floor((max.percent / 100) * workers + 1e-9)
  return Math.max(1, Math.min(asked, workers - 1))
}

/** True if the machine matches the settings of its pool. If not, the machine is out of date (CKS-10). */
export function isAsWanted(facts: RolloutFacts, { pool, machine }: Member): boolean {
  const { offerings, rootDiskGiB, affinityGroups } =
    facts.pools.find((one) => one.name === pool)?.settings ?? someSettings({})
  // If a pool is skipped or not part of the rollout, noderoll does not change the settings of its machines. They are
  // therefore never out of date (CKS-04, CKS-29).
  if (pool in facts.skippedPools || !isOfRollout(facts, pool)) return true
  const groups = machine.affinityGroups.filter((group) => !group.explicitDedication).map((group) => group.name)
  return (
    (offerings?.includes(machine.offering) ?? true) &&
    (rootDiskGiB === null || machine.rootDiskGiB === null || machine.rootDiskGiB >= rootDiskGiB) &&
    (!affinityGroups?.length || [...affinityGroups].sort().join() === groups.sort().join())
  )
}

export function isOfRollout({ only }: RolloutFacts, pool: string): boolean {
  return only === undefined || only.includes(pool)
}

/**
 * True if noderoll must leave a quarantined node unchanged (CKS-29): the rollout does not include its pool, and
 * noderoll never changed its machine.
 */
export function staysInQuarantine(facts: RolloutFacts, { pool, node }: Member): boolean {
  const marks = node?.marks ?? NO_MARKS
  const acted = marks.acting !== null || marks.failure !== null
  return !isOfRollout(facts, pool) && marks.quarantine !== null && !acted
}

/**
 * Returns a number for sorting batches: first etcd, then control plane, then workers. Batches of the same type are in
 * the order of the pools (CKS-08).
 */
export function rank(facts: RolloutFacts, batch: Batch): number {
  const types = ['etcd', 'control', 'worker']
  return types.indexOf(batch.type) * 100 + facts.pools.findIndex((pool) => pool.name === batch.pool)
}

export function takesDown({ how }: BatchNode): boolean {
  return how === 'roll'
}

export function isSorted(numbers: readonly number[]): boolean {
  return numbers.every((number, index) => index === 0 || (numbers[index - 1] ?? 0) <= number)
}

/**
 * To check the order of the nodes, a test compares the numbers in their names. If a node must be last, the test adds
 * `LATE` to the node's number.
 */
export const LATE = 1_000

export const stepsOf = (fleet: Fleet) => rollOut(fleet).steps

/** Checks every batch of many random fleets. If a check fails, fast-check prints the seed and the fleet. */
export async function forEveryBatch(check: (step: Step, fleet: Fleet) => void): Promise<void> {
  await fc.assert(
    fc.property(FLEET, (fleet) => {
      for (const step of stepsOf(fleet)) check(step, fleet)
    }),
    RUNS,
  )
}
