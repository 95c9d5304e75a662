import { takesDown } from '../../core/model/batch.ts'
import { NO_SETTINGS, type PoolSettings } from '../../core/model/pool.ts'
import type { RollingNode } from '../node/rolling-node.ts'
import { takeDown } from '../node/take-down.ts'
import { step } from '../steps.ts'
import { restart } from './restart.ts'
import type { Compensated, Strategy } from './strategy.ts'

const ANY_SETTINGS: PoolSettings = { ...NO_SETTINGS, anyModel: true }
const NO_WAY_BACK: Compensated = { kind: 'broken', why: 'a reboot cannot be undone, so check the machine' }

/** Stops the machine at its provider, and starts it again without a change. */
export const powerCycle: Strategy = {
  takeDown: restart.takeDown,
  async bringUp(node) {
    const options = { summary: node.name, budgetSeconds: node.rollout.spec.limits.machineSeconds }
    const started = await node.run('start', step('startMachine', options, node.job))
    if (started.kind !== 'running') throw node.failure('start', 'CapacityUnavailable', started.why)
  },
  toVerify: async (node) => [node.check(ANY_SETTINGS)],
  async confirm(node) {
    if (!node.hasNode) await node.run('verify', step('recordReboot', { summary: node.name }, node.job))
  },
  compensate: restart.compensate,
}

/** Lets the operating system of a host reboot it. */
export const reboot: Strategy = {
  takeDown: (node) => takeDown(node, 'rebootHost'),
  // After an interruption, the Node may still show its state from before the reboot.
  toVerify: async (node) => [
    { ...node.check(ANY_SETTINGS), ...(!takesDown(node.job.node) && { needsKubeletReport: true }) },
  ],
  async confirm(node) {
    if (asksTheHost(node)) await node.run('verify', step('checkRebootSignal', { summary: node.name }, node.job))
  },
  // Only `checkRebootSignal` fails with this type. The node has then passed its verification.
  compensate: async (node, failed) =>
    failed.step === 'verify' && failed.type === 'MachineFailed'
      ? { kind: 'healthy', check: node.check(ANY_SETTINGS) }
      : NO_WAY_BACK,
}

function asksTheHost({ job, rollout }: RollingNode): boolean {
  return rollout.spec.job?.reboot === 'ifRequired' && takesDown(job.node)
}
