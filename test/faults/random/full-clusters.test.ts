import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { BED, Living, REBOOT, RESIZE } from '../../rollout/living/living.ts'
import { warningsOf } from '../../support/plan-sentences.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { announcedOutages, fillCluster, type SizedApp } from '../../support/rollout/full-cluster.ts'

const NODE_MIB = 3_840
const APP = fc.record({
  on: fc.oneof(
    fc.array(fc.nat(11), { minLength: 1, maxLength: 1 }),
    fc.array(fc.nat(11), { minLength: 2, maxLength: 4 }),
  ),
  memoryMiB: fc.constantFrom(256, 512, 768, 1_280),
  kind: fc.constantFrom('Deployment', 'Deployment', 'Deployment', 'StatefulSet'),
  maxUnavailable: fc.constantFrom(undefined, undefined, 1),
})
const CLUSTER = fc.record({
  workers: fc.integer({ min: 2, max: 4 }),
  percent: fc.integer({ min: 55, max: 95 }),
  job: fc.constantFrom('resize', 'resize', 'reboot'),
  atOnce: fc.constantFrom(1, 1, 2),
  candidates: fc.array(APP, { minLength: 200, maxLength: 200 }),
})

/** Takes applications until the cluster is this full, or up to one small pod less. */
function fitting(candidates: readonly SizedApp[], workers: number, percent: number): Record<string, SizedApp> {
  const apps: SizedApp[] = []
  for (const candidate of candidates) {
    const app = { ...candidate, on: candidate.on.map((node) => (node % workers) + 1) }
    const pods = [...apps, app].flatMap(({ on, memoryMiB }) => on.map((node) => ({ node, memoryMiB })))
    const sum = (some: typeof pods) => some.reduce((all, { memoryMiB }) => all + memoryMiB, 0)
    const fitsNodes = app.on.every((node) => sum(pods.filter((pod) => pod.node === node)) <= NODE_MIB)
    if (fitsNodes && sum(pods) <= (workers * NODE_MIB * percent) / 100) apps.push(app)
  }
  return Object.fromEntries(apps.map((app, at) => [`app${at}`, app]))
}

describeRollout('the plan names each workload that goes down', BED, async (bed) => {
  const ops = new Living(bed)

  it.each(await fc.sample(fc.noBias(CLUSTER), { numRuns: Number(process.env.NODEROLL_RANDOM_CASES ?? 3) }))(
    '%#: a $job of $workers nodes, $atOnce at a time, which are $percent percent full',
    async ({ workers, percent, job, atOnce, candidates }) => {
      await bed.startCluster({ workers })
      const apps = fitting(candidates, workers, percent)
      const down = await fillCluster(bed, apps)
      const limits = { overrideMaxUnavailable: atOnce, drain: { startFirst: 'auto', timeout: '40s' } } as const
      const spec = { ...(job === 'resize' ? RESIZE : REBOOT), ...limits }
      const plan = await (await bed.startType('planRollout', bed.spec(spec))).result()

      const end = await ops.run(spec)

      const story = JSON.stringify([ops.said, ops.stops(), plan.impact, warningsOf(plan), apps])
      expect(
        down().filter((app) => !announcedOutages(plan).includes(app)),
        story,
      ).toEqual([])
      const foreseen = [plan.predictedFailures.length === 0 && 'done', warningsOf(plan).length > 0 && 'DrainBlocked']
      expect(foreseen, story).toContain(end)
    },
  )
})
