import { CancellationScope } from '@temporalio/workflow'
import { failure } from '../../api/failures.ts'
import { NODE_MONITOR_SECONDS } from '../../api/timing.ts'
import type { ReturningNode, UncordonActivities, UncordonSpec } from '../../api/uncordon.ts'
import type { VerifyJob } from '../../api/verify-activities.ts'
import { NO_BASELINE } from '../../core/model/batch.ts'
import { DRAIN_POOL } from '../../core/model/node-drain.ts'
import { NO_SETTINGS } from '../../core/model/pool.ts'
import type { NodeTest } from '../../core/model/test-pod.ts'
import { notTested } from '../../core/offer/pod-checks.ts'
import { MOST_TIMEOUTS } from '../../core/uncordon/arrivals.ts'
import { hasRebooted, sayUncompared } from '../../core/uncordon/before.ts'
import { workloadPolicy } from '../../core/workloads/workload.ts'
import { thisRollout } from '../phases/begin.ts'
import { SLACK_SECONDS, type StepOptions, step } from '../steps.ts'

/** A firmware update can need a second reboot. */
const MOST_BOOTS = 3

type Ending = Parameters<UncordonActivities['endTrial']>[0]

interface Returning {
  readonly spec: UncordonSpec
  readonly beganMs: number
  readonly drained: readonly string[]
  readonly test: NodeTest
}

/** The way of one node back into service. After an error, the caller must end its trial. */
export async function returnNode(
  name: string,
  { spec, beganMs, drained, test: expected }: Returning,
  onStep: () => void,
): Promise<Partial<ReturningNode>> {
  const [{ limits, workloads }, ofNode] = [spec, jobOf(spec, name)]
  const within = (seconds: number): StepOptions => {
    onStep()
    return { summary: name, budgetSeconds: seconds + SLACK_SECONDS }
  }
  const rebootSeconds = Math.max(0, spec.rebootSeconds - (Date.now() - beganMs) / 1000)
  const wait = { ...ofNode, rebootSeconds, verifySeconds: limits.verifySeconds, wasDrained: drained.includes(name) }
  const { before, ...back } = await step('awaitReturn', within(rebootSeconds + limits.verifySeconds), wait)
  const test = back.runsLinux ? expected : notTested('the test pod needs Linux')
  const job: VerifyJob = {
    ...ofNode,
    token: '',
    baseline: { ...NO_BASELINE, expectNewBoot: false, before: { ...before.offer, test } },
    limits,
    ...(workloads && { workloads }),
    settings: NO_SETTINGS,
    // A Node stays Ready for almost a minute after its machine has gone down.
    ...(!(back.hasRebooted && test.passed.length > 0) && { needsKubeletReport: true }),
    knowsNoUnchanged: true,
  }
  const verify = () =>
    step('verifyHealth', within(limits.verifySeconds + limits.settleSeconds + NODE_MONITOR_SECONDS), job)

  for (let boots = 1; boots <= MOST_BOOTS; boots++) {
    let healthy = await verify()
    const verified = healthy.node ?? { name, bootId: null }
    const trial = { ...job, verified, before, drain: spec.job?.drain }
    const served = await step('tryNode', within((MOST_TIMEOUTS + 1) * workloadPolicy(spec).timeoutSeconds), trial)
    if (served === null) {
      await endTrial(spec, name, 'broken off')
      continue
    }
    // A check that has waited for a pod of this node must pass now.
    if (healthy.warnings.length > 0 || (healthy.test ?? test).passed.length < test.passed.length)
      healthy = await verify()
    const { isCordoned } = await endTrial(spec, name, 'passed')
    if (isCordoned !== false) throw failure('NodeChanged', `another client has cordoned or deleted ${name} meanwhile`)
    const { gap } = healthy.test ?? test
    const warnings = [...sayUncompared(before), ...(gap ? [`its network is ${gap}`] : []), ...healthy.warnings]
    return { state: 'inService', isCordoned, hasRebooted: hasRebooted(before, verified), workloads: served, warnings }
  }
  throw failure('VerifyFailed', `${name} went down ${MOST_BOOTS} times after its checks`)
}

export function endTrial(
  spec: UncordonSpec,
  name: string,
  end: Ending['end'],
): ReturnType<UncordonActivities['endTrial']> {
  return CancellationScope.nonCancellable(() => step('endTrial', { summary: name }, { ...jobOf(spec, name), end }))
}

/** The machine of a drained node is unknown, so its Node stands for it. */
function jobOf({ target }: UncordonSpec, name: string): Omit<Ending, 'end'> {
  const machine = { machineId: name, machineName: name, providerId: null, etcdMember: false, wants: NO_SETTINGS }
  const was = { offering: '', rootDiskGiB: null, affinityGroups: [] }
  const turn = { pool: DRAIN_POOL, type: 'worker', how: 'return', why: 'uncordon', strategy: 'drain' } as const
  return { target, rollout: thisRollout(), node: { node: name, ...machine, was, ...turn } }
}
