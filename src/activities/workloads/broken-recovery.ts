import type { Recovery } from '../../api/workloads.js'
import type { NodeRecord } from '../../core/model/node.js'
import { sayNames, sayReasons } from '../../core/progress.js'
import { uncordon } from '../../core/remedies/for-nodes.js'
import type { Remedy } from '../../core/remedies/remedy.js'

export function stillFailed(nodes: readonly NodeRecord[]): Recovery {
  const why = `workloads have failed with this change, and nothing shows a repair, because its nodes are cordoned: ${sayNames(nodes.map(({ name }) => name))}`
  const remedies = uncordon(nodes).map((one) => ({ ...one, text: `fix the cause, and ${one.text}` }))
  return { kind: 'broken', type: 'WorkloadsUnhealthy', why, unfit: [], remedies }
}

export function sayBroken(
  isHarmed: boolean,
  seconds: number,
  why: readonly string[],
): Pick<Extract<Recovery, { kind: 'broken' }>, 'type' | 'why' | 'remedies'> {
  const reasons = `within ${seconds} s (workloads.timeout): ${sayReasons(why)}`
  if (!isHarmed)
    return {
      type: 'VerifyFailed',
      why: `nodes failed after their change, and did not recover ${reasons}. Check their machines and kubelets`,
    }
  const timeout = `${Math.ceil((2 * seconds) / 60)}m`
  const remedies: Remedy[] = [
    { kind: 'repair', text: 'find the cause with kubectl describe pod, and fix it' },
    {
      kind: 'wait',
      text: `increase workloads.timeout to ${timeout}, if the pods only start slowly`,
      spec: { workloads: { timeout } },
    },
  ]
  return { type: 'WorkloadsUnhealthy', why: `workloads did not recover ${reasons}`, remedies }
}
