import type { TaskJob } from '../../api/tasks.ts'
import type { VerifyJob } from '../../api/verify-activities.ts'
import { takesDown } from '../../core/model/batch.ts'
import { NO_SETTINGS } from '../../core/model/pool.ts'
import { taskOf } from '../../core/model/task.ts'
import type { RollingNode } from '../node/rolling-node.ts'
import { takeDown } from '../node/take-down.ts'
import { SLACK_SECONDS, step } from '../steps.ts'
import type { Strategy } from './strategy.ts'

/** A kubelet of another minor version reports Ready first, and restarts its static pods up to ten seconds later. */
const STATIC_PODS_SECONDS = 20

const rebooted = new WeakSet<RollingNode>()

/** Runs the program `apply` on a drained host, and reboots the host if necessary. */
export const task: Strategy = {
  takeDown: (node) => takeDown(node, 'startTask'),
  async bringUp(node) {
    const { timeoutSeconds, kubernetesVersion } = taskOf(node.rollout.spec)
    const applying = step('awaitTask', within(node, timeoutSeconds), jobOf(node))
    const { rebootFrom, applied } = await node.run('task', applying)
    node.noteApplied(applied)
    if (rebootFrom !== null) await reboot(node, rebootFrom)
    if (kubernetesVersion === null) return
    await node.run('verify', step('awaitVersions', within(node, node.rollout.spec.limits.verifySeconds), jobOf(node)))
  },
  toVerify: async (node) => [checkOf(node)],
  async confirm(node) {
    if (!takesDown(node.job.node)) return
    const confirming = step('confirmTask', within(node, node.rollout.spec.limits.machineSeconds), jobOf(node))
    const { lacks } = await node.run('verify', confirming)
    if (lacks !== null) throw node.failure('verify', 'MachineFailed', lacks)
  },
  // Only `confirm` fails with this step and type. The node has then passed its verification.
  compensate: async (node, failed) =>
    failed.step === 'verify' && failed.type === 'MachineFailed'
      ? { kind: 'healthy', check: checkOf(node) }
      : {
          kind: 'broken',
          why: 'noderoll cannot undo a task. A retry begins with this host, unless the failure is accepted',
        },
}

/** The change has begun, so the reboot needs neither the admission nor time in the batch. It still checks the quorum. */
async function reboot(node: RollingNode, oldBoot: string): Promise<void> {
  const { machineSeconds } = node.rollout.spec.limits
  const job = jobOf(node)
  const input = {
    ...job,
    node: { ...job.node, wants: { ...job.node.wants, oldBoot } },
    notAfterSeconds: machineSeconds,
  }
  const answer = await node.run('reboot', step('rebootHost', within(node, machineSeconds), input))
  if ('why' in answer) throw node.failure('reboot', 'DrainBlocked', `${node.name} was not rebooted: ${answer.why}`)
  rebooted.add(node)
}

function checkOf(node: RollingNode): VerifyJob {
  const check = node.check({ ...NO_SETTINGS, anyModel: true })
  // With the rules of a reboot, the Node must report a new boot id.
  if (rebooted.has(node)) return { ...check, node: { ...check.node, strategy: 'reboot' } }
  const restartsServers = check.node.type !== 'worker' && taskOf(node.rollout.spec).kubernetesVersion !== null
  const settleSeconds = Math.max(check.limits.settleSeconds, restartsServers ? STATIC_PODS_SECONDS : 0)
  return { ...check, limits: { ...check.limits, settleSeconds }, needsKubeletReport: true }
}

function jobOf({ job, rollout }: RollingNode): TaskJob {
  return { ...job, spec: rollout.spec }
}

function within({ name }: RollingNode, seconds: number): { summary: string; budgetSeconds: number } {
  return { summary: name, budgetSeconds: seconds + SLACK_SECONDS }
}
