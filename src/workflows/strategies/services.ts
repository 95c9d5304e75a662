import type { VerifyJob } from '../../api/verify-activities.ts'
import { NO_SETTINGS, type PoolSettings } from '../../core/model/pool.ts'
import type { RollingNode } from '../node/rolling-node.ts'
import { takeDown } from '../node/take-down.ts'
import { type StepOptions, step } from '../steps.ts'
import type { Strategy } from './strategy.ts'

/** Installs the prepared files, and restarts the services of a host one after the other (KTRW-04). */
export const services: Strategy = {
  takeDown: (node) => takeDown(node, 'installServices', `${node.name}: ${node.job.node.why}`),
  toVerify: async (node) => [checkOf(node, node.job.node.wants)],
  confirm: (node) => node.run('verify', step('confirmServices', optionsOf(node), node.job)),
  compensatesLater: true,
  /** Restores the old files of all services, also of those that passed their own health check. */
  async compensate(node, failed) {
    const { restored } = await node.run('restore', step('revertServices', optionsOf(node), node.job))
    if (restored.length === 0 && failed.step === 'verify')
      return { kind: 'broken', why: 'the host has no older files that noderoll could restore' }
    return { kind: 'asBefore', check: checkOf(node, { ...NO_SETTINGS, anyModel: true }) }
  },
}

function checkOf(node: RollingNode, settings: PoolSettings): VerifyJob {
  const check = node.check(settings)
  if (node.hasNode) return { ...check, needsKubeletReport: true }
  // Without a Node, only the services can fail, and each has already stayed healthy for its own time.
  return { ...check, limits: { ...check.limits, settleSeconds: 0 } }
}

function optionsOf({ name, rollout }: RollingNode): StepOptions {
  return { summary: name, budgetSeconds: rollout.spec.limits.machineSeconds }
}
