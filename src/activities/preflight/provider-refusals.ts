import { sayRefusal } from '../../core/choice/work.ts'
import { dueSettings } from '../../core/goals/check-settings.ts'
import { type Batch, type BatchNode, batchNodeName, takesDown } from '../../core/model/batch.ts'
import type { Machine } from '../../core/model/machine.ts'
import type { Member } from '../../core/model/member.ts'
import { skip } from '../../core/remedies/for-nodes.ts'
import { inParallel } from '../../ports/in-parallel.ts'
import type { Step } from '../run/define-step.ts'
import type { Seen } from '../run/wait.ts'

const REQUESTS_AT_ONCE = 10

/** Asks about a running machine again, because the plan can be hours old. One possible offering is enough. */
export async function whyProviderRefuses(
  { connections: { machines }, attempt: { signal } }: Step,
  node: BatchNode,
  machine: Machine,
): Promise<string | null> {
  if (!takesDown(node) || machine.power !== 'running') return null
  const { offerings, ...others } = dueSettings(machine, node.wants)
  const change = { machine, type: node.type, strategy: node.strategy ?? 'restart', behind: [] }
  const reasons: string[] = []
  for (const offering of offerings ?? [null]) {
    const found = await machines.refusals({ ...change, wants: { ...others, offering } }, signal)
    if (found.length === 0) return null
    reasons.push(...found)
  }
  return sayRefusal(batchNodeName(node), reasons)
}

/** Returns the reasons to wait if the provider refuses a node of the batch. */
export async function providerAccepts(step: Step, batch: Batch, members: readonly Member[]): Promise<Seen<true>> {
  const answers = await inParallel(batch.nodes, REQUESTS_AT_ONCE, async (node) => {
    const member = members.find(({ machine }) => machine.id === node.machineId)
    const why = member && (await whyProviderRefuses(step, node, member.machine))
    return why ? [{ name: batchNodeName(node), why, isReached: member.reach !== undefined }] : []
  })
  const refused = answers.flat()
  if (refused.length === 0) return { done: true }
  // To skip a node that the change has reached could hide a failure.
  const names = refused.flatMap(({ name, isReached }) => (isReached ? [] : name))
  return {
    why: refused.map(({ why }) => why),
    remedies: [
      { kind: 'repair', text: 'remove the cause that the provider names' },
      ...(names.length > 0 ? [skip(names)] : []),
    ],
  }
}
