// Compares the nodes in the account of a stop with the machines.

import { KEPT_SIZE, NEW_SIZE } from '../sizes.ts'
import type { Account, Run, Wrong } from '../story.ts'
import type { Machine } from '../world/machine.ts'
import type { World } from '../world/world.ts'

type List = keyof Account['nodes']

/** With these fields, the story does not know which machine must get what. */
const OTHER_CHANGES = ['pools', 'reboot', 'task', 'nodes', 'skipNodes', 'onSoakFailure']

export function misreportedNodes(account: Account | undefined, run: Run, { story, machines }: World): Wrong[] {
  const specs = [story, ...(story.runs ?? [])].map(({ spec }) => spec ?? {})
  if (account === undefined || specs.some((spec) => OTHER_CHANGES.some((field) => field in spec))) return []
  const { nodes } = account
  const mistakes = (['changed', 'begun', 'notYet'] as const).flatMap((list) => {
    const told = nodes[list]
    if (told === undefined) return []
    const fits = [...machines.values()].map((one) => ({ name: one.name, lists: listsFor(one, run) }))
    const may = fits.flatMap(({ name, lists }) => (lists.includes(list) ? name : []))
    const isNamedElsewhere = (name: string, other: List | 'none'): boolean =>
      other === 'none' || (other !== list && (nodes[other]?.names.includes(name) ?? true))
    const must = fits.flatMap(({ name, lists }) =>
      lists[0] === list && !lists.some((other) => isNamedElsewhere(name, other)) ? name : [],
    )
    const unnamed = must.filter((name) => !told.names.includes(name))
    const isRight =
      told.names.every((name) => may.includes(name)) &&
      told.count <= may.length &&
      told.count >= told.names.length + unnamed.length
    return isRight ? [] : `${list} has ${told.count} (${told.names.join(', ')}) instead of ${must.join(', ') || 'none'}`
  })
  return mistakes.map((what) => ({ kind: 'nodes_misreported', what }))
}

/** Returns each list in which this machine may stand, the best first. */
function listsFor(machine: Machine, { size = NEW_SIZE, spec }: Run): (List | 'none')[] {
  const { name, firstSize, offering, bootedSize, isUp, hasBeenStopped } = machine
  if (name === 'spot' || firstSize === KEPT_SIZE) return ['none']
  const wanted = spec?.undo ? firstSize : size
  if (offering === wanted && !hasBeenStopped) return ['none']
  if (!isUp && hasBeenStopped) return offering === wanted ? ['begun', 'changed'] : ['begun']
  if (bootedSize === wanted) return ['changed']
  return hasBeenStopped ? ['notYet', 'begun'] : ['notYet']
}
