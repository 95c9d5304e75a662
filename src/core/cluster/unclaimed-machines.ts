import { attention, type Finding, note, warning } from '../findings/finding.ts'
import type { Machine } from '../model/machine.ts'
import { sayNames } from '../text/lists.ts'

/** A stopped machine may be a real node whose Node was deleted, so an operator must see its name. */
export function unclaimedWarnings(unclaimed: readonly Machine[]): Finding[] {
  const stopped = unclaimed.filter(({ mayBeForeign, power }) => mayBeForeign && power === 'stopped')
  if (stopped.length === 0) return []
  return [
    warning(
      'machineWithoutNode',
      namesOf(stopped),
      `noderoll does not start or change these stopped machines, because they have no Node: ${namesOf(stopped)}`,
      `If one belongs to the cluster, start it yourself${tagAdvice(stopped)}`,
    ),
  ]
}

/** Names the machines without a Node and without a pool that need no warning. */
export function unclaimedNotes(unclaimed: readonly Machine[]): Finding[] {
  const notes = unclaimed
    .filter(({ mayBeForeign }) => !mayBeForeign)
    .map(({ name }) =>
      attention(
        'machineWithoutNode',
        name,
        `machine ${name} is stopped, has no Node and belongs to no pool. noderoll does not change it`,
      ),
    )
  const running = unclaimed.filter(({ mayBeForeign, power }) => mayBeForeign && power !== 'stopped')
  if (running.length === 0) return notes
  return [
    ...notes,
    note(
      'machineWithoutNode',
      namesOf(running),
      `noderoll does not change these machines, because they have no Node: ${namesOf(running)}`,
      `If one belongs to the cluster, check its kubelet${tagAdvice(running)}`,
    ),
  ]
}

function tagAdvice(machines: readonly Machine[]): string {
  return machines.some(({ hasNoTags }) => hasNoTags) ? '' : '. To leave out the others, set machines.tag'
}

function namesOf(machines: readonly Machine[]): string {
  return sayNames(machines.map(({ name }) => name))
}
