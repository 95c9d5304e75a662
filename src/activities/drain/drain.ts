import type { Drained } from '../../api/activities.ts'
import { phaseOf } from '../../core/drain/phase.ts'
import { sayWaits } from '../../core/drain/standing.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import { isToDelete } from '../../core/strategies/rules.ts'
import { byWorkload } from '../../core/workloads/workload.ts'
import type { Step } from '../run/define-step.ts'
import { type Seen, waitFor } from '../run/wait.ts'
import { Balancers } from './balancers.ts'
import { CordonedNode } from './cordoned-node.ts'
import { DrainClock } from './drain-clock.ts'
import type { DrainContext, DrainInput } from './drain-context.ts'
import type { DrainOwner } from './drain-owner.ts'
import { Evictor } from './evictor.ts'
import { readLastRefuge } from './last-refuge.ts'
import { NodePods } from './node-pods.ts'
import { SUCCESSOR_CHECK_MS } from './successors.ts'
import { withOutages } from './with-outages.ts'

/** Minimum pause between two checks while many pods are left. A check after each event would need too much CPU time. */
const LONGEST_REST_SECONDS = 0.05
/** When few pods are left, the minimum pause is shorter: this time multiplied by the number of pods. */
const REST_SECONDS_PER_POD = 0.001

const AWAITS_SCHEDULER = 'the scheduler places the evicted pods, because the other nodes are nearly full'

/** The message contains what the drain still waits for. */
class OutOfTime extends Error {}

interface Drain extends DrainContext {
  readonly pods: NodePods
  readonly balancers: Balancers
  readonly evictor: Evictor
}

/** Drains a node that `owner` has cordoned. Repeats `advance` after each event, until the node is empty. */
export async function drain(step: Step, input: DrainInput, found: NodeRecord, owner: DrainOwner): Promise<Drained> {
  let endWait = (): void => undefined
  const node = new CordonedNode(step, owner, found, input.isRepeated === true)
  const clock = new DrainClock(step, input, owner.unavoidable !== undefined || input.policy.isTimeoutFinal === true)
  const context: DrainContext = { step, input, owner, node, clock, wake: () => endWait() }
  const pods = new NodePods(context)
  const balancers = new Balancers(context, pods)
  const evictor = new Evictor(context, pods, balancers)
  const parts: Drain = { ...context, pods, balancers, evictor }
  try {
    return await waitFor(step.attempt, {
      look: () => advance(parts),
      watch: (wake) => {
        endWait = wake
        return [...pods.watches, node.watch(wake)]
      },
      watchesFirst: true,
      slowestSeconds: input.policy.startFirst === undefined ? 2 : SUCCESSOR_CHECK_MS / 1000,
      get leastSeconds() {
        return Math.min(LONGEST_REST_SECONDS, pods.leavingCount * REST_SECONDS_PER_POD)
      },
      limit: {
        get seconds() {
          return clock.needsNewStep ? 0 : clock.endSeconds
        },
        fail: (why) => new OutOfTime(why.join('; ')),
      },
    })
  } catch (error) {
    if (!(error instanceof OutOfTime)) throw await withOutages(context, evictor.disturbed, error)
    if (clock.needsNewStep) return { ...(await resultOf(parts, [])), isUnfinished: true }
    throw await withOutages(context, evictor.disturbed, await evictor.blockedFailure(error.message, 'atLimit'))
  } finally {
    await evictor.close()
  }
}

/** Reads, decides and evicts once. Returns the result, or the reasons to wait. */
async function advance(parts: Drain): Promise<Seen<Drained>> {
  const { input, owner, node, pods, balancers, evictor } = parts
  await node.mustBeMine()
  const left = await pods.read()
  await parts.clock.note(pods, evictor.awaitedMoves)

  const first = pods.last.awaitsScheduler ? [AWAITS_SCHEDULER] : await balancers.whyTooEarly()
  if (first.length > 0) {
    evictor.rest()
    return { why: first }
  }
  const { isTied, goesLast } = pods.last
  const { tiedPods } = input
  const { isEarly = false, mayWait = () => true } = owner
  const phase = phaseOf(left, { order: evictor.order, tiedPods, isEarly, mayWait, isTied, goesLast })
  if (phase.kind === 'evict') return { why: await evictor.evict(phase.left) }

  evictor.rest()
  await balancers.hold({ group: [], due: [], isLast: phase.kept.length === 0 })
  if (phase.kind === 'keep') return { why: sayWaits(phase.kept.map((pod) => ({ pod, standing: { kind: 'last' } }))) }
  const why = await pods.whyNotEmpty(left, phase.kept)
  if (why.length > 0) return { why }

  // The workflow waits for the evicted pods before its second drain. A pod that stays must be reachable until then.
  const hasTiedPods = phase.kept.length > 0 || (tiedPods === 'later' && balancers.needsNode)
  const settling = hasTiedPods ? [] : await balancers.leave()
  if (settling.length > 0) return { why: settling }
  const of = await readLastRefuge(parts, pods.gone, evictor.proofs, pods.last.volumes)
  const refuge = of.length > 0 && { lastRefuge: { of, tied: [...byWorkload(phase.kept).keys()] } }
  const result = await resultOf(parts, await pods.warnOfStaying(left))
  return { done: { ...result, ...refuge, ...(hasTiedPods && { hasTiedPods }) } }
}

async function resultOf({ input, pods, balancers, evictor }: Drain, warnings: readonly string[]): Promise<Drained> {
  const evictions = await evictor.end()
  return {
    ...evictions,
    warnings: [...evictions.warnings, ...balancers.warnings, ...warnings],
    ...(balancers.hasSettled && { hasSettled: true }),
    ...(pods.exempt && { [input.node && isToDelete(input.node) ? 'beforeDeletion' : 'beforeLastChange']: pods.exempt }),
  }
}
