import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { onlyWorking } from '../../../../src/core/choice/last-working.ts'
import { nextBatch } from '../../../../src/core/choice/next-batch.ts'
import { planRollout } from '../../../../src/core/choice/plan.ts'
import type { RolloutFacts } from '../../../../src/core/choice/work.ts'
import { batchNodeName } from '../../../../src/core/model/batch.ts'
import { isMarked, NO_MARKS } from '../../../../src/core/model/marks.ts'
import type { Member } from '../../../../src/core/model/member.ts'
import { nameOf } from '../../../../src/core/model/member.ts'
import { NO_SETTINGS } from '../../../../src/core/model/pool.ts'
import {
  clampOf,
  FLEET,
  forEveryBatch,
  isAsWanted,
  isDown,
  isOfRollout,
  isSorted,
  LATE,
  memberOf,
  RUNS,
  rank,
  rollOut,
  rollOverlapping,
  staysInQuarantine,
  stepsOf,
  takesDown,
} from './rollout-fleets.ts'

/** The last working node of a pool waits for the others, whatever its place in the order is. */
const SOUND_FLEET = FLEET.filter((fleet) =>
  stepsOf(fleet).every(({ facts }) => onlyWorking(facts.members).length === 0),
)

describe('the batches of a rollout, for random clusters', () => {
  it('CKS-08, CKS-11 include etcd, control and workers, and nodes to roll, start or return to service', async () => {
    const kinds = (await fc.sample(FLEET, { numRuns: 200, seed: 1 }))
      .flatMap(stepsOf)
      .flatMap(({ batch }) =>
        batch.nodes.map((node) => `${batch.recovery ? 'recovery ' : ''}${batch.type} ${node.how}`),
      )

    expect([...new Set(kinds)].sort()).toEqual([
      'control roll',
      'etcd roll',
      'recovery control return',
      'recovery control roll',
      'recovery control start',
      'recovery etcd start',
      'recovery worker return',
      'recovery worker roll',
      'recovery worker start',
      'worker roll',
    ])
  })

  it('CKS-09 stay within the limit of unavailable nodes, or take down a single node', async () => {
    await forEveryBatch(({ facts, batch }) => {
      const down = batch.nodes.filter(takesDown).map((node) => node.machineId)
      const pool = facts.members.filter((member) => member.pool === batch.pool)
      const unavailable = pool.filter((member) => isDown(member) || down.includes(member.machine.id))
      expect(down.length <= 1 || unavailable.length <= clampOf(facts, batch.pool)).toBe(true)
    })
  })

  it('CKS-08, CKS-09 contain 1 to 50 workers of one pool, or one control or etcd node', async () => {
    await forEveryBatch(({ facts, batch }) => {
      const pools = batch.nodes.map((node) => memberOf(facts, node)?.pool)
      expect(new Set([...pools, batch.pool]).size).toBe(1)
      expect(batch.nodes.length).toBeGreaterThanOrEqual(1)
      expect(batch.nodes.length).toBeLessThanOrEqual(batch.type === 'worker' ? 50 : 1)
    })
  })

  it('CKS-11 roll no unmarked node before stopped and marked nodes are recovered or skipped', async () => {
    await forEveryBatch(({ facts, batch, skipped }) => {
      if (!batch.nodes.some(takesDown)) return
      const waiting = facts.members.filter(
        (member) => !skipped.has(nameOf(member)) && !staysInQuarantine(facts, member),
      )
      const off = waiting.filter((member) => member.machine.power === 'stopped')
      const marked = waiting.filter((member) => member.node !== null && isMarked(member.node.marks))
      expect(off.map(nameOf)).toEqual([])
      expect(batch.recovery || marked.length === 0).toBe(true)
    })
  })

  it('CKS-11, CKS-22 stop only running machines, start only stopped ones, and return only marked nodes to service', async () => {
    await forEveryBatch(({ facts, batch }) => {
      for (const node of batch.nodes) {
        const member = memberOf(facts, node)
        const marked = member?.node != null && isMarked(member.node.marks)
        expect(node.how === 'start' ? 'stopped' : 'running').toBe(member?.machine.power)
        expect(node.how !== 'return' || marked).toBe(true)
        expect(batch.recovery).toBe(node.how !== 'roll' || marked)
      }
    })
  })

  it('CKS-29 change only marked or stopped nodes in pools that are not rolled, and keep their settings', async () => {
    await forEveryBatch(({ facts, batch }) => {
      if (isOfRollout(facts, batch.pool)) return
      for (const node of batch.nodes) {
        const marks = memberOf(facts, node)?.node?.marks ?? NO_MARKS
        expect(isMarked(marks) || node.how === 'start').toBe(true)
        expect(node.wants).toEqual(NO_SETTINGS)
      }
    })
  })

  it('CKS-00, CKS-25 contain only nodes of pools, and no skipped nodes', async () => {
    await forEveryBatch(({ facts, batch, skipped }) => {
      for (const node of batch.nodes) {
        const member = memberOf(facts, node)
        expect(member && nameOf(member)).toBe(batchNodeName(node))
        expect(facts.pools.map((pool) => pool.name)).toContain(node.pool)
        expect([...skipped]).not.toContain(batchNodeName(node))
      }
    })
  })

  it('CKS-04, CKS-11, CKS-14 stop no node that must keep running, and start none that must stay off', async () => {
    await forEveryBatch(({ facts, batch }) => {
      const counts = (type: string) => facts.members.filter((member) => member.type === type).length
      const external = counts('etcd') > 0
      const controls = counts('control') + facts.outsiders.length
      const few = { etcd: counts('etcd') < 3, control: controls < (external ? 2 : 3), worker: false }[batch.type]
      for (const node of batch.nodes) {
        const marks = memberOf(facts, node)?.node?.marks ?? NO_MARKS
        expect(takesDown(node) && (few || batch.pool in facts.skippedPools)).toBe(false)
        expect(node.how === 'start' && !facts.startStopped && !isMarked(marks)).toBe(false)
        expect(isMarked(marks) && marks.unreadable.length > 0).toBe(false)
      }
    })
  })
})

describe('a complete rollout, for random clusters', () => {
  it('CKS-22, CKS-24 changes each node at most once, and leaves only skipped and quarantined nodes unfinished', async () => {
    await fc.assert(
      fc.property(FLEET, (fleet) => {
        const { steps, end, last } = rollOut(fleet)
        const names = steps.flatMap((step) => step.batch.nodes.map(batchNodeName))
        const skipped = new Set(last.view.skipped.map((skip) => skip.name))
        const unfinished = end.members.filter(
          (member) =>
            !skipped.has(nameOf(member)) &&
            !staysInQuarantine(end, member) &&
            (member.machine.power !== 'running' ||
              (member.node !== null && isMarked(member.node.marks)) ||
              !isAsWanted(end, member)),
        )
        expect(last.kind).toBe('done')
        expect(new Set(names).size).toBe(names.length)
        expect(unfinished.map(nameOf)).toEqual([])
      }),
      RUNS,
    )
  })

  it('CKS-08 orders etcd, control, then worker pools among starts, among recoveries, and among other changes', async () => {
    await fc.assert(
      fc.property(FLEET, (fleet) => {
        const steps = stepsOf(fleet)
        const stages = steps.map(({ batch }) => (batch.recovery ? (batch.nodes.some(takesDown) ? 1 : 0) : 2))
        expect(isSorted(stages)).toBe(true)
        for (const stage of [0, 1, 2]) {
          const ranks = steps
            .filter((_, index) => stages[index] === stage)
            .map(({ facts, batch }) => rank(facts, batch))
          expect(isSorted(ranks)).toBe(true)
        }
      }),
      RUNS,
    )
  })

  it('CKS-08 rolls the nodes of a pool by name, except for nodes that must go last', async () => {
    await fc.assert(
      fc.property(SOUND_FLEET, (fleet) => {
        const ordinary = stepsOf(fleet).filter(({ batch }) => !batch.recovery)
        for (const pool of fleet.facts.pools) {
          const numbers = ordinary
            .filter(({ batch }) => batch.pool === pool.name)
            .flatMap(({ batch }) => batch.nodes)
            .map((node) => {
              const last = fleet.facts.goLast.includes(batchNodeName(node))
              return Number(node.machineName.split('-')[1]) + (last ? LATE : 0)
            })
          expect(isSorted(numbers)).toBe(true)
        }
      }),
      RUNS,
    )
  })

  it('CKS-22 rolls the nodes in the order of the plan', async () => {
    await fc.assert(
      fc.property(SOUND_FLEET, (fleet) => {
        const happens = stepsOf(fleet).flatMap(({ batch }) => batch.nodes.map(batchNodeName))
        const planned = planRollout(fleet.facts, fleet.position).groups.flatMap(({ works }) =>
          works.map(({ member }) => nameOf(member)),
        )
        expect(planned).toEqual(happens)
      }),
      RUNS,
    )
  })

  it('CKS-22 continues with the same nodes if it is started again after any batch', async () => {
    await fc.assert(
      fc.property(FLEET, (fleet) => {
        for (const { facts, batch } of stepsOf(fleet)) {
          // Reverse `members`, because the API server and the provider can return nodes and machines in any order.
          const members = [...facts.members].reverse()
          // Copy all objects, because a new rollout reads them again from the API server and the provider.
          const read: RolloutFacts = JSON.parse(JSON.stringify({ ...facts, members }))
          expect(nextBatch(read, fleet.position)).toMatchObject({ kind: 'batch', batch })
        }
      }),
      RUNS,
    )
  })

  it('CKS-11 waits while a machine that is not skipped is changing', async () => {
    const onItsWay = fc.constantFrom(
      { power: 'starting' as const },
      { power: 'stopping' as const },
      { power: 'unknown' as const },
      { power: 'stopped' as const, operation: 'resize' },
    )
    await fc.assert(
      fc.property(
        FLEET.filter(({ facts }) => facts.members.length > 0),
        onItsWay,
        fc.nat(),
        ({ facts, position }, change, index) => {
          const members = facts.members.map((member, at) =>
            at === index % facts.members.length ? { ...member, machine: { ...member.machine, ...change } } : member,
          )
          const moving = members[index % members.length] as Member
          const next = nextBatch({ ...facts, members }, position)
          const skipped = next.view.skipped.map((skip) => skip.name)
          expect(next.kind === 'wait').toBe(!skipped.includes(nameOf(moving)))
        },
      ),
      RUNS,
    )
  })
})

describe('a rollout that refills free slots, for random clusters', () => {
  /** Runs `check` for every batch of many random rollouts, in which the nodes finish in random order. */
  async function forEveryStart(
    check: (step: ReturnType<typeof rollOverlapping>['steps'][number]) => void,
  ): Promise<void> {
    await fc.assert(
      fc.property(FLEET, fc.array(fc.nat(), { minLength: 1 }), (fleet, ends) => {
        for (const step of rollOverlapping(fleet, ends).steps) check(step)
      }),
      RUNS,
    )
  }

  it('CKS-09 stays within the limit of unavailable nodes, or changes a single node', async () => {
    await forEveryStart(({ facts, batch, running }) => {
      const changing = [...running, ...batch.nodes.filter(takesDown)].map((node) => node.machineId)
      const pool = facts.members.filter((member) => member.pool === batch.pool)
      const unavailable = pool.filter((member) => isDown(member) || changing.includes(member.machine.id))
      expect(changing.length <= 1 || unavailable.length <= clampOf(facts, batch.pool)).toBe(true)
      expect(changing.length).toBeLessThanOrEqual(50)
    })
  })

  it('CKS-08, CKS-11 starts more nodes only beside workers of the same pool, and recovers nodes alone', async () => {
    await forEveryStart(({ batch, running }) => {
      if (running.length === 0) return
      expect(batch).toMatchObject({ type: 'worker', recovery: false, overlaps: true })
      expect(running.map(({ pool }) => pool)).toEqual(running.map(() => batch.pool))
    })
  })

  it('CKS-22 rolls the same nodes as a rollout that waits for each batch, each of them once', async () => {
    await fc.assert(
      fc.property(FLEET, fc.array(fc.nat(), { minLength: 1 }), (fleet, ends) => {
        const { steps, last } = rollOverlapping(fleet, ends)
        const names = steps.flatMap(({ batch }) => batch.nodes.map(batchNodeName))
        const expected = stepsOf(fleet).flatMap(({ batch }) => batch.nodes.map(batchNodeName))
        expect(last?.kind).toBe('done')
        expect(names.sort()).toEqual(expected.sort())
      }),
      RUNS,
    )
  })
})
