import * as fc from 'fast-check'
import { afterEach, expect, it, vi } from 'vitest'
import type { DrainOwner } from '../../../../src/activities/drain/drain-owner.ts'
import type { Evictions } from '../../../../src/activities/drain/evictions.ts'
import { pacer } from '../../../../src/activities/drain/pacer.ts'
import type { Disturbed } from '../../../../src/core/model/workload-state.ts'
import { DEFAULT_POLICY } from '../../../../src/core/workloads/workload.ts'
import { PortError } from '../../../../src/ports/errors.ts'
import { DRAIN_POLICY } from '../../../support/builders.ts'
import { DRAINED, KINDS, PodModel, sleep } from './pod-model.ts'

const DRAIN = fc.record({
  beginsMs: fc.constantFrom(0, 0, 30, 2_000, 2_600),
  lagMs: fc.constantFrom(0, 20, 300),
  /** How long the workers of its first attempts live. */
  lives: fc.array(fc.integer({ min: 50, max: 4_000 }), { maxLength: 2 }),
})
const STORY = fc.record({
  id: fc.constantFrom(...(Object.keys(KINDS) as (keyof typeof KINDS)[])),
  places: fc.array(fc.constantFrom(...DRAINED), { minLength: 2, maxLength: 9 }),
  drains: fc.tuple(DRAIN, DRAIN, DRAIN),
  isDeployed: fc.boolean(),
  dice: fc.iterator(fc.noBias(fc.nat(99)), { minLength: Number.POSITIVE_INFINITY }),
})

afterEach(() => {
  vi.useRealTimers()
})

async function drain(
  model: PodModel,
  node: string,
  plan: { beginsMs: number; lagMs: number; lives: number[] },
  baselines: Disturbed[],
  isRefused: (uid: string) => boolean,
) {
  await sleep(1_000 + plan.beginsMs)
  model.changeNode(node, { unschedulable: true })
  const pace = { policy: DEFAULT_POLICY, baselines, sinceMs: Date.now() }
  for (const lifeMs of [...plan.lives, 600_000]) {
    const diesAtMs = Date.now() + lifeMs
    const job = { policy: DRAIN_POLICY, limitSeconds: 900, pace }
    const [refused, running, asked] = [new Set<string>(), new Set<string>(), new Set<string>()]
    const requests = {
      standingOf: ({ uid }) => (refused.has(uid) ? { kind: 'held', budget: 'primary', why: '' } : { kind: 'due' }),
      withdraw: ({ uid }) => !running.has(uid) && !asked.has(uid),
    } as Evictions
    const evict = async (uid: string) => {
      running.add(uid)
      await sleep(model.delay())
      running.delete(uid)
      if (isRefused(uid)) return void refused.add(uid)
      refused.delete(uid)
      asked.add(uid)
      void model.evict(uid)
    }
    const pacing = pacer(
      model.workerStep(plan.lagMs, diesAtMs),
      job,
      {} as DrainOwner,
      requests,
      { read: async () => undefined },
      () => undefined,
    )
    try {
      while (Date.now() < diesAtMs && model.pods.some(({ nodeName }) => nodeName === node)) {
        const due = model.podsSeen(plan.lagMs).filter(({ nodeName }) => nodeName === node)
        const waiting = await pacing.hold(due)
        for (const { uid } of due) if (!waiting.has(uid) && !running.has(uid)) void evict(uid)
        await sleep(250)
      }
    } catch (error) {
      if (!(error instanceof PortError)) throw error
    }
    pacing.close()
    await sleep(1_000)
  }
}

it('keeps a workload within its limit in each order of three drains, lost workers, refusals and a deploy', async () => {
  vi.useFakeTimers()
  const property = fc.property(STORY, async ({ id, places, drains, isDeployed, dice }) => {
    const roll = (): number => dice.next().value ?? 0
    const model = new PodModel(id, places, roll)

    // Only a rollout knows how many pods an operator had before its own update deleted one.
    const size = { ready: places.length, wanted: places.length }
    const baselines = isDeployed ? [{ id, ...size, revision: 'a', atMs: Date.now() }] : []

    // An operator refuses this pod until all others have moved.
    const last = isDeployed ? undefined : model.pods[roll() % 12]?.uid
    const isRefused = (uid: string) =>
      uid === last && model.pods.some((pod) => pod.uid !== last && pod.nodeName !== 'w-4')

    const all = Promise.all([
      isDeployed && model.deploy(),
      ...drains.map((plan, at) => drain(model, `w-${at + 1}`, plan, baselines, isRefused)),
    ])
    while (vi.getTimerCount() > 0) await vi.advanceTimersByTimeAsync(60_000)
    await all

    expect(model.pods.map(({ nodeName }) => nodeName)).toEqual(places.map(() => 'w-4'))
    expect(places.length - model.fewest).toBeLessThanOrEqual(places.length < 8 ? 1 : 2)
  })
  await fc.assert(property, { numRuns: 100, endOnFailure: true })
})
