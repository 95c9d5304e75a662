import type { HookCall } from '../../api/steering.ts'
import { takesDown } from '../../core/model/batch.ts'
import type { OwedHook } from '../../core/model/change.ts'
import { writeAhead } from '../change/write-ahead.ts'
import type { Rollout } from '../rollout.ts'
import { Withdrawn } from '../rollout.ts'
import { SLACK_SECONDS, step } from '../steps.ts'
import type { NodeEnd, RollingNode } from './rolling-node.ts'
import { asStepOf, failureOf } from './step-failed.ts'

/** A rollout that has failed, or was cancelled with --now, waits at most this long for the second hook. */
const LAST_CALL_SECONDS = 60

/** Waits until `hooks.beforeDrain` agrees. From here on, the node also gets the second hook. */
export async function hookBeforeDrain(node: RollingNode): Promise<void> {
  const { rollout } = node
  if (rollout.policy.hooks === null) return
  node.beginHooks()
  owe(node, callOf(node, 'afterVerify', {}))
  await writeAhead(node)
  const call = callOf(node, 'beforeDrain', {})
  if (call === null || !takesDown(node.job.node)) return
  node.enter('hook')
  await rollout.whileAdmitted('takeDown', () => send(call))
}

/** Calls `hooks.afterVerify` after every end of a node, and returns that end. The node keeps its slot until then. */
export async function hookAfter(node: RollingNode, end: NodeEnd): Promise<NodeEnd> {
  const { rollout, name } = node
  const call = callOf(node, 'afterVerify', { result: end })
  if (call === null) return end
  const shown = rollout.fleet.nodes.shown.find((one) => one.node === name)?.step
  if (end !== 'failed') node.enter('hook')
  try {
    await rollout
      .whileAdmitted('takeDown', () => send(call))
      .catch((error: unknown) => {
        if (!(error instanceof Withdrawn)) throw error
        return send({ ...call, limitSeconds: Math.min(call.limitSeconds, LAST_CALL_SECONDS) })
      })
    rollout.change.apply({ kind: 'hookDone', id: call.id })
  } catch (error) {
    const failed = failureOf(error)
    rollout.change.apply({ kind: 'hookRefused', id: call.id, result: end })
    if (rollout.admits('takeDown')) rollout.fail({ ...failed, outcome: end === 'done' ? 'givenBack' : 'stopped' })
    else rollout.display.warn([failed.message])
  }
  if (end === 'unchanged' && shown !== undefined) node.enter(shown)
  return end
}

/** Makes the call that an earlier turn of a node still owes. Its id stays the same. */
export async function repeatHook(rollout: Rollout, hook: OwedHook): Promise<void> {
  const { change } = rollout
  const { id, endpoint, limitSeconds, data } = hook
  try {
    await send({ hook: 'afterVerify', id, endpoint, limitSeconds, data })
    change.apply({ kind: 'hookDone', id })
  } catch (error) {
    rollout.fail({ ...failureOf(error), outcome: 'hookOwed' })
    change.apply({ kind: 'hookRefused', id, result: data.result ?? 'done' })
  }
}

function owe({ job, rollout }: RollingNode, call: HookCall | null): void {
  if (call === null) return
  const { pool, machineId } = job.node
  const { id, endpoint, limitSeconds, data } = call
  rollout.change.apply({ kind: 'hookOwed', pool, hook: { id, endpoint, limitSeconds, machineId, data } })
}

function callOf(node: RollingNode, hook: HookCall['hook'], more: Readonly<Record<string, string>>): HookCall | null {
  const { name, hookId, job, rollout } = node
  const { hooks } = rollout.policy
  const endpoint = hooks?.[hook] ?? null
  if (hooks === null || endpoint === null || hookId === null) return null
  const { pool, machineName: machine, providerId, why: change } = job.node
  const data = { cluster: job.target.cluster, ...rollout.id, node: name, pool, machine, providerId, change, ...more }
  return { hook, endpoint, id: `${hookId}-${hook}`, data, limitSeconds: hooks.timeoutSeconds }
}

function send(call: HookCall): Promise<void> {
  const { node } = call.data
  const options = { summary: `${node}: ${call.hook}`, budgetSeconds: call.limitSeconds + SLACK_SECONDS }
  return asStepOf(node, 'hook', step('callHook', options, call))
}
