import { expect, it } from 'vitest'
import type { Remedy } from '../../../src/core/findings/remedy.ts'
import { follow, remediesOf } from '../../support/open-change/remedies.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { announcedOutages, fillCluster } from '../../support/rollout/full-cluster.ts'
import { BED, Living, RESIZE } from '../living/living.ts'

/** A node has room for seven of these pods. */
const app = (...on: number[]) => ({ on, memoryMiB: 512 })
const GROW = {
  ...RESIZE,
  slowStart: true,
  workloads: { timeout: '20s' },
  drain: { startFirst: 'auto', timeout: '24s' },
} as const
const APPS = {
  web: { ...app(1, 1, 2, 2, 3, 3), maxUnavailable: 1 },
  others: app(2, 2, 2, 2, 3, 3, 3, 3),
  ...{ mail: app(1), shop: app(1), wiki: app(1), chat: app(1) },
}

describeRollout('a full cluster', BED, (bed) => {
  const ops = new Living(bed)
  const planOf = async (spec: object) => (await bed.startType('planRollout', bed.spec(spec))).result()

  it('grows without an outage, because a node without single replicas goes first', async () => {
    await bed.startCluster()
    const down = await fillCluster(bed, APPS)

    const plan = await planOf(GROW)

    expect([announcedOutages(plan), plan.predictedFailures]).toEqual([[], []])
    expect(plan.findings).toContainEqual(expect.objectContaining({ code: 'leastOutageFirst', subject: 'w-2' }))
    expect([await ops.run(GROW), ops.stops(), down()], ops.said).toEqual(['done', ['w-2', 'w-1', 'w-3'], []])
  })

  it('gives its two free places to a budget and to a single replica, and the plan names the others', async () => {
    await bed.startCluster()
    const down = await fillCluster(bed, APPS)
    const spec = { ...GROW, nodes: ['w-1'] }

    const plan = await planOf(spec)

    expect([await ops.run(spec), down().length], ops.said).toEqual(['done', 3])
    expect(announcedOutages(plan)).toEqual(expect.arrayContaining(down()))
  })

  it('can be full by its limit of pods, and the plan names each outage', async () => {
    await bed.startCluster({ kubelets: { podsPerNode: 7 } })
    const small = Object.entries(APPS).map(([name, { on }]) => [name, { on, memoryMiB: 16 }])
    const down = await fillCluster(bed, Object.fromEntries(small))
    const spec = { ...GROW, nodes: ['w-1'] }

    const plan = await planOf(spec)

    expect([await ops.run(spec), down().length], ops.said).toEqual(['done', 2])
    expect(announcedOutages(plan)).toEqual(expect.arrayContaining(down()))
  })

  it('keeps its single replicas while a budget blocks the drain, and grows after the printed remedy', async () => {
    await bed.startCluster({ workers: 2 })
    const down = await fillCluster(bed, {
      web: { ...app(1, 1, 2, 2), maxUnavailable: 1 },
      others: app(2, 2, 2, 2, 2),
      mail: app(1),
      queue: { ...app(1), kind: 'StatefulSet' },
    })
    const spec = { ...GROW, nodes: ['w-1'] }
    bed.expiresAt = /protected by budget/

    expect((await planOf(spec)).predictedFailures).toMatchObject([{ kind: 'budget' }])
    expect([await ops.run(spec), down(), await ops.cordoned()], ops.said).toEqual(['DrainBlocked', [], []])

    bed.expiresAt = null
    const lower = remediesOf(ops.last).find(({ command }) => command?.[2]?.startsWith('pdb/')) as Remedy
    expect([await ops.run(await follow(bed, lower, spec)), ops.large()], ops.said).toEqual(['done', 1])
  })

  it('drains no second node whose single replica would find no room', async () => {
    await bed.startCluster()
    const down = await fillCluster(bed, { mail: app(1), shop: app(2), others: app(3, 3, 3, 3, 3, 3) })

    const end = await ops.run({ ...GROW, slowStart: false, overrideMaxUnavailable: 2, skipNodes: ['w-3'] })

    expect([end, down()], ops.said).toEqual(['done', []])
  })
})
