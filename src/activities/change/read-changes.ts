import { isOwn } from '../../core/change/events.ts'
import { leftBy, whyUncleared } from '../../core/change/verdict.ts'
import { hasTraces, isLeft } from '../../core/cluster/reach.ts'
import type { Change, OwedHook } from '../../core/model/change.ts'
import { keyOf } from '../../core/model/machine-key.ts'
import type { Member } from '../../core/model/member.ts'
import { readFacts } from '../cluster/facts.ts'
import { scopeOfAllWork } from '../cluster/host-reads.ts'
import { defineStep } from '../run/define-step.ts'

export const readChanges = defineStep<'readChanges'>(
  { does: 'read the open change of', refusedAs: 'PreflightFailed' },
  async ({ spec }, step) => {
    const cached = await readFacts(step, spec.pools, 'recent', 'now', scopeOfAllWork(spec))
    // The cache can still show a mark that this rollout has removed.
    const isClear = cached.changes.every((change) => whyUncleared(change, cached).length === 0)
    const facts = isClear ? cached : await readFacts(step, spec.pools, 'now')
    const { members, record } = facts
    const own = facts.changes.filter((change) => isOwn(change, step.holder))
    const isResized = (id: string): boolean => record.value.groups?.[id] !== undefined
    return {
      hooks: own.flatMap((change) => change.hooks.map((hook) => withResult(hook, change, members))),
      hasGroups: members.some(({ reach }) => reach === 'added') || own.some(({ groups }) => groups.some(isResized)),
      hasTraces: own.some((change) => hasTraces(change, members)),
      uncleared: own.flatMap((change) => whyUncleared(change, facts)),
      ...leftBy(own, facts),
    }
  },
)

/** A terminated rollout could not note how its node has ended. */
function withResult(hook: OwedHook, change: Change, members: readonly Member[]): OwedHook {
  const member = members.find(({ machine }) => machine.id === hook.machineId)
  const isChanged = change.touched.includes(keyOf(hook.machineId)) && !(member && isLeft(change, member))
  return { ...hook, data: { result: isChanged ? 'done' : 'unchanged', ...hook.data } }
}
