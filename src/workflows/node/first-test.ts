import { takesDown } from '../../core/model/batch.ts'
import type { TestPodSettings } from '../../core/model/test-pod.ts'
import { isToDelete } from '../../core/strategies/rules.ts'
import { SHORT_SECONDS, step } from '../steps.ts'
import type { RollingNode } from './rolling-node.ts'
import { asStepOf } from './step-failed.ts'

/** Undefined if the node needs no test before its change. A failed node keeps the checks of its first attempt. */
export function firstTestOf({ job: { node, baseline }, rollout }: RollingNode): TestPodSettings | undefined {
  const isDue = takesDown(node) && !isToDelete(node) && baseline.before && !baseline.before.test?.passed.length
  return isDue ? rollout.spec.limits.testPod : undefined
}

export function startFirstTest({ name, job, rollout }: RollingNode, testPod: TestPodSettings): Promise<void> {
  const start = (): Promise<void> =>
    asStepOf(name, 'drain', step('startTestPod', { summary: name }, { ...job, testPod }))
  return rollout.whileAdmitted('takeDown', start)
}

export async function endFirstTest(node: RollingNode, testPod: TestPodSettings): Promise<void> {
  const { name, job, rollout } = node
  const { limits } = rollout.spec
  const options = { summary: name, budgetSeconds: limits.verifySeconds + SHORT_SECONDS }
  const input = {
    ...job,
    testPod,
    limits,
    isUndo: Boolean(rollout.spec.job?.undo),
    waitSeconds: rollout.display.tests.waitSeconds,
  }
  const beganAtMs = Date.now()
  const test = await rollout.whileAdmitted('takeDown', () =>
    asStepOf(name, 'drain', step('readTestPod', options, input)),
  )
  rollout.fleet.nodes.hear(name, [])
  rollout.display.tests.waitedFor(test, (Date.now() - beganAtMs) / 1000)
  node.useBaseline({ ...job.baseline, before: { taints: [], ...job.baseline.before, test } })
}
