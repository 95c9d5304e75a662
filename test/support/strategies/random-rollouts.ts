import type { WorkflowHandle } from '@temporalio/client'
import * as fc from 'fast-check'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { failure, notYet } from '../../../src/api/failures.ts'
import type { Progress } from '../../../src/core/model/progress.ts'
import { type Receiver, startReceiver } from '../endpoints/receiver.ts'
import { found, isCordoned, isReady, patchNode } from '../rollout/batch-nodes.ts'
import { describeRollout } from '../rollout/describe-rollout.ts'
import { marksOf, type RolloutBed } from '../rollout/rollout-bed.ts'
import { RandomRules, sampleRules } from '../steering/random-rules.ts'
import { waitUntil } from '../wait.ts'
import { type OldPool, startOldPool, type Way } from './strategy-bed.ts'

const SEED = Number(process.env.NODEROLL_RANDOM_SEED ?? 1)
const CASES = Number(process.env.NODEROLL_RANDOM_CASES ?? 4)

const TROUBLES = ['refusal', 'hiccup', 'bad node', 'pause', 'cancel', 'cancel now', 'native cancel', 'outage'] as const

/** Each trouble strikes before the step with the number `at`, counted from the first choice of nodes. */
const STORY = fc.record({
  size: fc.integer({ min: 2, max: 4 }),
  atOnce: fc.integer({ min: 1, max: 3 }),
  troubles: fc.array(fc.record({ what: fc.constantFrom(...TROUBLES), at: fc.nat(22) }), { minLength: 1, maxLength: 3 }),
})
type Story = typeof STORY extends fc.Arbitrary<infer T> ? T : never

const TAKE_DOWN = ['stopMachine', 'removeMachine', 'installServices']
/** K1 and K2 hold only if the way back works, so these steps get only temporary errors. */
const WAY_BACK = ['undoNodes', 'restoreMachine', 'revertServices', 'failNode', 'release']
/** A failure of these steps does not have to stop the rollout. */
const STEERING = ['readGates', 'checkSoak', 'callHook']
const TAINT = { key: 'example.com/broken', effect: 'NoSchedule' }

/** Runs the real workflow and activities through seeded random troubles, and checks what every end must leave. */
export async function describeRandomRollouts(way: Way): Promise<void> {
  const seed = SEED * 10_000 + [...way].reduce((sum, letter) => sum + letter.charCodeAt(0), 0)
  const ruleSets = await sampleRules(seed, CASES)
  const stories = (await fc.sample(fc.noBias(STORY), { seed, numRuns: CASES })).map((story, at) => ({
    ...story,
    rules: ruleSets[at] ?? [],
  }))
  describeRollout(`random rollouts with ${way}, seed ${SEED}`, { keepsWorker: true }, (bed) => {
    let receiver: Receiver
    beforeAll(async () => {
      receiver = await startReceiver()
    })
    afterAll(() => receiver.close())

    it.each(stories)('K1, K2, K3 hold in case %#: %j', async (story) => {
      bed.access = { ...bed.access, namedEndpoints: { hook: receiver.webhook, metrics: receiver.prometheus } }
      const rules = new RandomRules(story.rules, receiver)
      const pool = await startOldPool(bed, way, story.size)
      const before = await found(bed)
      const { end, handle, fewestInService, struck, bad } = await play(bed, pool, story, rules)

      const [takenDown, upToDate, after] = await Promise.all([pool.takenDown(), pool.upToDate(), found(bed)])
      const nodes = (await bed.nodes()).map((node) => ({ name: node.metadata.name, node }))
      const untouched = nodes.filter(({ name }) => name in before && !takenDown.includes(name))
      const touched = nodes.filter((one) => !untouched.includes(one))
      for (const { name, node } of untouched) {
        const { labels, annotations } = before[name] ?? {}
        expect([after[name]?.labels, after[name]?.annotations, isCordoned(node)]).toEqual([labels, annotations, false])
      }
      for (const { node } of touched.filter((one) => isCordoned(one.node)))
        expect([end.kind, marksOf(node)]).toEqual(['failed', expect.arrayContaining(['noderoll.io/failure'])])
      // A cancel can end the verification of a spare. No old node has relied on that spare.
      for (const { name, node } of touched.filter((one) => one.name in before && !isCordoned(one.node)))
        expect([marksOf(node), isReady(node), bad.includes(name)]).toEqual([[], true, false])
      expect([pool.off(), await bed.leaseHolder()]).toEqual([[], null])
      expect(fewestInService).toBeGreaterThanOrEqual(story.size - (way === 'replace' ? 0 : story.atOnce))
      expect(await takeDownsAfterStop(handle)).toEqual([])
      expect(await rules.violations(handle)).toEqual([])
      const isDone = end.kind === 'completed' && end.result.outcome === 'done'
      const isTrue = upToDate.length === story.size && bad.length === 0
      expect(!isDone || isTrue, `done, with ${upToDate} up to date and ${bad} broken`).toBe(true)
      const isHarmless = !rules.hasCancelled && struck.every((what) => ['hiccup', 'pause', 'outage'].includes(what))
      expect(!isHarmless || isDone, JSON.stringify(end)).toBe(true)
    })
  })
}

async function play(bed: RolloutBed, pool: OldPool, { size, atOnce, troubles }: Story, rules: RandomRules) {
  const handle = bed.client.workflow.getHandle('cluster-rollout/prod')
  const struck: string[] = []
  const bad: string[] = []
  const background: Promise<unknown>[] = []
  let outages = Promise.resolve()
  let fewestInService = size
  let spoils = false
  let number = -1
  const resumeAtRest = async () => {
    const isAtRest = ({ phase, paused }: Progress) => !paused || phase === 'paused' || phase === 'ended'
    // A query fails while no worker runs, and a signal fails after the end.
    await waitUntil(() => handle.query<Progress>('progress').then(isAtRest, () => false), {
      for: 'the pause',
      everyMs: 300,
      timeoutMs: 180_000,
    })
    await handle.signal('resume').catch(() => undefined)
  }
  bed.beforeStep = async (step, { node }) => {
    if (number < 0 && step !== 'chooseNodes') return
    const now = ++number
    const inService = (await bed.nodes()).filter(
      (one) => isReady(one) && !isCordoned(one) && !bad.includes(one.metadata.name),
    )
    // A spare that failed was never counted on, so look only when a node goes down.
    if (TAKE_DOWN.includes(step)) fewestInService = Math.min(fewestInService, inService.length)
    if (TAKE_DOWN.includes(step)) rules.nodeGoesDown()
    for (const { what } of troubles.filter(({ at }) => at === now)) {
      struck.push(what)
      if (what === 'refusal' && ![...WAY_BACK, ...STEERING].includes(step))
        throw failure('MachineFailed', `${step} was refused`)
      if (what === 'hiccup') throw notYet('Unreachable', `${step} got no response`, 1)
      if (what === 'bad node') spoils = true
      if (what === 'cancel' || what === 'cancel now') await handle.signal('cancel', { now: what === 'cancel now' })
      if (what === 'native cancel') await handle.cancel()
      if (what === 'pause') await handle.signal('pause').then(() => background.push(resumeAtRest()))
      if (what === 'outage') outages = outages.then(() => bed.stopWorker()).then(() => bed.startWorker())
    }
    if (!spoils || step !== 'verifyHealth' || !node?.node) return
    spoils = false
    bad.push(node.node)
    await patchNode(bed, node.node, { spec: { taints: [TAINT] } })
  }
  await bed.startWorker()
  bed.expiresAt = new RegExp(`^verifyHealth.*${TAINT.key}`)
  const limits = { verify: { timeout: '60s', settle: 0 }, batchTimeout: '5m', machineTimeout: '2m' }
  const started = await bed.start(pool.spec(atOnce, { ...limits, ...rules.spec }))
  let hasEnded = false
  background.push(rules.operate(bed, handle, () => hasEnded))
  const end = await bed.endOf(started)
  hasEnded = true
  await Promise.all([outages, ...background])
  return { end, handle, fewestInService, struck, bad }
}

/** Returns the stops and deletions that the workflow ordered after it knew of a failure or an immediate cancel. */
async function takeDownsAfterStop(handle: WorkflowHandle): Promise<string[]> {
  const late: string[] = []
  const cancelled = new Set<string>()
  const writes = new Set<string>()
  let mustStop = false
  // A node repeats a write of the open change that has failed before it began to wait.
  let lacksWrite = false
  for (const event of (await handle.fetchHistory()).events ?? []) {
    const { signalName, input } = event.workflowExecutionSignaledEventAttributes ?? {}
    const request = Buffer.from(input?.payloads?.[0]?.data ?? []).toString()
    const failed = event.activityTaskFailedEventAttributes
    cancelled.add(String(event.activityTaskCancelRequestedEventAttributes?.scheduledEventId))
    mustStop ||= signalName === 'cancel' && JSON.parse(request).now
    mustStop ||= Boolean(event.workflowExecutionCancelRequestedEventAttributes)
    if (writes.has(String(failed?.scheduledEventId))) lacksWrite = true
    else mustStop ||= Boolean(failed) && !cancelled.has(String(failed?.scheduledEventId))
    if (writes.has(String(event.activityTaskCompletedEventAttributes?.scheduledEventId))) lacksWrite = false
    const step = event.activityTaskScheduledEventAttributes?.activityType?.name ?? ''
    if (step === 'recordChange') writes.add(String(event.eventId))
    if ((mustStop || lacksWrite) && TAKE_DOWN.includes(step)) late.push(`${step} at event ${event.eventId}`)
  }
  return late
}
