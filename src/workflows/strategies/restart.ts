import type { Started } from '../../api/activities.ts'
import { offeringsToTry } from '../../core/model/batch.ts'
import { NO_SETTINGS } from '../../core/model/pool.ts'
import { sayCauseAfter } from '../../core/text/sentences.ts'
import type { RollingNode } from '../node/rolling-node.ts'
import { failureOf, StepFailed } from '../node/step-failed.ts'
import { takeDown } from '../node/take-down.ts'
import type { FailedStep } from '../outcome.ts'
import { step } from '../steps.ts'
import type { Compensated, Strategy } from './strategy.ts'

/** Stops the machine, changes it and starts it again (CKS-17). Never changes a running machine. */
export const restart: Strategy = {
  takeDown: (node) => takeDown(node, 'stopMachine'),
  bringUp: resizeAndStart,
  toVerify: async (node) => [node.check()],
  compensate,
}

/** Tries the offerings (VM sizes) of the pool in order, until the provider has capacity for one (CKS-01). */
async function resizeAndStart(node: RollingNode, job = node.job): Promise<void> {
  if (node.reached === 'alreadyChanged') return
  let noCapacity: FailedStep | null = null
  const reasons: string[] = []
  for (const offering of offeringsToTry(job.node)) {
    const summary = offering === null ? node.name : `${node.name} → ${offering}`
    const options = { summary, budgetSeconds: node.rollout.spec.limits.machineSeconds }
    try {
      await node.run('resize', step('resizeMachine', options, { ...job, offering }))
      const started: Started = await node.run('start', step('startMachine', options, job))
      if (started.kind === 'running') return
      noCapacity = node.failure('start', 'CapacityUnavailable', started.why).failed
    } catch (error) {
      noCapacity = failureOf(error)
      if (noCapacity.type !== 'CapacityUnavailable') throw error
    }
    reasons.push(noCapacity.message)
  }
  if (noCapacity !== null) throw new StepFailed({ ...noCapacity, message: reasons.join('; ') })
}

/** Starts a stopped machine, with its old offering and affinity groups if the provider allows that. */
async function compensate(node: RollingNode, failed: FailedStep): Promise<Compensated> {
  const { offering, affinityGroups } = node.job.node.was
  const options = { summary: `${node.name} → ${offering}`, budgetSeconds: node.rollout.spec.limits.machineSeconds * 2 }
  const restored = await node.run('restore', step('restoreMachine', options, node.job))
  const broken = (why: string): Compensated => ({ kind: 'broken', why })
  const because = (cause: string): string => sayCauseAfter(failed.message, cause)
  if (restored.notRestored !== undefined) {
    const machine = 'the machine with the settings that it has'
    const then =
      restored.kind === 'running'
        ? `so it started ${machine}`
        : `and could not start ${machine}${because(restored.why)}`
    return broken(`noderoll could not restore the old settings${because(restored.notRestored)}, ${then}`)
  }
  if (restored.kind === 'noCapacity') {
    const why = `could not start the machine again with its old offering ${offering}${because(restored.why)}`
    return broken((await startsWithNewOffering(node, failed)) ? `${why}; noderoll started it with a new offering` : why)
  }
  if (!restored.wasDown) return broken('noderoll did not roll back the running machine')
  // Do not check the disk size: the change may have enlarged the disk, and a disk cannot shrink.
  const before = { offerings: [offering], rootDiskGiB: null, affinityGroups, anyModel: true as const }
  return { kind: 'asBefore', check: node.check(before) }
}

/** The last way to start the machine, if another setting failed before noderoll had tried the new offerings. */
async function startsWithNewOffering(node: RollingNode, failed: FailedStep): Promise<boolean> {
  const { node: planned } = node.job
  const offerings = planned.wants.offerings?.filter((offering) => offering !== planned.was.offering) ?? []
  const isUntried = failed.step === 'resize' && failed.type !== 'CapacityUnavailable' && planned.group === undefined
  if (!isUntried || offerings.length === 0) return false
  try {
    await resizeAndStart(node, { ...node.job, node: { ...planned, wants: { ...NO_SETTINGS, offerings } } })
    return true
  } catch (error) {
    node.rollout.display.warn([failureOf(error).message])
    return false
  }
}
