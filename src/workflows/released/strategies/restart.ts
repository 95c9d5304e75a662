import type { NodeJob } from '../../../api/activities.js'
import { type Failed, failedOf } from '../../../api/failures.js'
import { batchNodeName, offeringsToTry } from '../../../core/batch.js'
import type { Step } from '../../../core/progress.js'
import { step } from '../../steps.js'
import type { ActContext, Acted, Settled, Strategy } from './strategy.js'
import { takeDown } from './take-down.js'

const STOP = { step: 'stop', does: 'stop', done: 'stopped' } as const

/** Stops the machine, changes it and starts it again (CKS-17). Never changes a running machine. */
export const restart: Strategy = { act, settle }

async function act(job: NodeJob, context: ActContext): Promise<Acted> {
  const name = batchNodeName(job.node)
  const stopped = await takeDown(job, context, STOP, (options, input) => step('stopMachine', options, input))
  if (stopped !== 'stopped') return stopped
  const startChanges = context.startChanges()
  const { machineSeconds } = context.spec.limits
  const noCapacity: string[] = []
  for (const offering of offeringsToTry(job.node)) {
    const summary = `${name}${offering === null ? '' : ` → ${offering}`}`
    const options = { summary, budgetSeconds: startChanges ? machineSeconds * 2 : machineSeconds }
    let at: Step = 'start'
    try {
      if (!startChanges) {
        at = 'resize'
        context.enter(job, at)
        await step('resizeMachine', options, { ...job, offering })
        at = 'start'
      }
      context.enter(job, at)
      const change = startChanges ? { change: { offering, withinSeconds: machineSeconds } } : {}
      const started = await step('startMachine', options, { ...job, ...change })
      if (started.kind === 'running') return { kind: 'done' }
      noCapacity.push(started.why)
    } catch (error) {
      const failed = failedOf(error, `the change of ${name}`)
      if (failed.type !== 'CapacityUnavailable') return { kind: 'failed', begun: 'yes', step: at, failed }
      noCapacity.push(failed.message)
    }
  }
  const failed: Failed = { type: 'CapacityUnavailable', message: noCapacity.join('; ') }
  return { kind: 'failed', begun: 'yes', step: 'start', failed }
}

/** Restores the old offering (VM size) and affinity groups of a stopped machine, then starts the machine. */
async function settle(job: NodeJob, context: ActContext): Promise<Settled> {
  const name = batchNodeName(job.node)
  const before = job.node.was.offering
  context.enter(job, 'restore')
  try {
    const budgetSeconds = context.spec.limits.machineSeconds * 2
    const started = await step('restoreMachine', { summary: `${name} → ${before}`, budgetSeconds }, job)
    if (started.kind === 'noCapacity')
      return {
        kind: 'broken',
        why: `could not start the machine again with its old offering ${before}: ${started.why}`,
      }
    if (started.wasDown) return { kind: 'asBefore' }
    return { kind: 'broken', why: 'the machine is running, so noderoll did not restore the old settings' }
  } catch (error) {
    return { kind: 'broken', why: failedOf(error, `restoring ${name}`).message }
  }
}
